package dev.staffetta.admin.apply;

import dev.staffetta.admin.account.ImportedPassword;
import dev.staffetta.admin.apply.Declaration.Account;
import dev.staffetta.admin.apply.Declaration.Alias;
import dev.staffetta.admin.apply.Declaration.At;
import dev.staffetta.admin.apply.Declaration.Domain;
import dev.staffetta.admin.apply.YamlReader.Entry;
import dev.staffetta.admin.domain.ListPolicyBody;
import dev.staffetta.admin.endpoint.AddressValidator;
import dev.staffetta.admin.endpoint.ForwardTargetParser;
import dev.staffetta.domain.plan.PlanTable;
import dev.staffetta.memory.RequestMemory;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.SettingType;
import dev.staffetta.model.Suspension;
import dev.staffetta.model.TeamGrant;
import dev.staffetta.ports.DisplayNames;
import dev.staffetta.ports.Quotas;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Parses a {@link Declaration}, and validates everything that can be checked without the cluster.
 */
public final class DeclarationParser {

  private static final List<String> DOMAIN_KEYS =
      List.of("accounts", "aliases", "alias-domains", "alias-of", "settings", "suspended", "state");
  private static final List<String> PASSWORD_KEYS =
      List.of("password", "password-hash", "initial-password");
  private static final List<String> ACCOUNT_KEYS =
      Stream.concat(
              PASSWORD_KEYS.stream(),
              Stream.of(
                  "name", "quota", "forward", "keep-copy", "shared-with", "suspended", "state"))
          .toList();
  private static final List<String> LIST_KEYS =
      List.of("post", "senders", "list-id", "list-name", "rewrite-from");
  private static final List<String> ALIAS_KEYS =
      Stream.concat(Stream.of("targets", "state"), LIST_KEYS.stream()).toList();

  private static final List<String> PLAN_KEYS =
      Stream.concat(PlanTable.LIMITS.stream(), Stream.of("state")).toList();
  private static final int MAX_TARGETS = 1000;

  private final Problems problems = new Problems();
  private final YamlReader yaml;
  private final Map<String, Domain> domains = new LinkedHashMap<>();

  private DeclarationParser(RequestMemory memory) {
    yaml = new YamlReader(problems, memory);
  }

  /**
   * Parses a YAML or JSON file. Throws {@link IllegalArgumentException} with the line and cause of
   * each problem.
   */
  public static Declaration parse(String file, RequestMemory memory) {
    return new DeclarationParser(memory).read(file);
  }

  private Declaration read(String file) {
    Node root = yaml.compose(file);
    Map<String, Node> sections = yaml.fields(Optional.of(root), List.of("domains", "plans"));
    Optional<Node> section = field(sections, "domains");
    Optional<At<Map<String, Declaration.Plan>>> plans =
        field(sections, "plans").map(node -> new At<>(YamlReader.line(node), plans(node)));
    if (sections.isEmpty()) {
      problems.add(YamlReader.line(root), "the file declares no 'domains'");
    }
    section
        .map(yaml::entries)
        .orElse(List.of())
        .forEach(entry -> readDomain(entry, Optional.empty()));
    problems.requireNone();
    return new Declaration(domains, plans);
  }

  private Map<String, Declaration.Plan> plans(Node node) {
    Map<String, Declaration.Plan> plans = new LinkedHashMap<>();
    for (Entry entry : yaml.entries(node)) {
      Map<String, Node> fields = yaml.fields(entry.body(), PLAN_KEYS);
      Map<String, String> limits = new TreeMap<>();
      for (String name : PlanTable.LIMITS) {
        limits.put(
            name,
            yaml.value(
                    field(fields, name),
                    text -> text.isEmpty() ? "" : DomainSettings.named(name).canonical(text))
                .map(At::value)
                .orElse(""));
      }
      if (plans.put(entry.name(), new Declaration.Plan(entry.line(), isAbsent(fields), limits))
          != null) {
        problems.add(entry.line(), "the plan " + entry.name() + " is declared twice");
      }
    }
    return plans;
  }

  /**
   * Parses one domain.
   *
   * @param parent the domain under whose {@code alias-domains} it is listed
   */
  private void readDomain(Entry entry, Optional<String> parent) {
    Optional<String> valid =
        problems.check(entry.line(), () -> AddressValidator.domain(entry.name()));
    if (valid.isEmpty()) {
      return;
    }
    String name = valid.get();
    Map<String, Node> fields =
        yaml.fields(entry.body(), parent.isPresent() ? List.of("settings", "state") : DOMAIN_KEYS);
    Domain domain =
        new Domain(
            entry.line(),
            name,
            isAbsent(fields),
            parent.or(
                () ->
                    yaml.value(field(fields, "alias-of"), AddressValidator::domain).map(At::value)),
            fields.containsKey("alias-domains"),
            yaml.value(field(fields, "suspended"), DeclarationParser::suspension),
            field(fields, "settings").map(this::settings).orElse(Map.of()),
            field(fields, "accounts").map(node -> section(node, name, this::account)),
            field(fields, "aliases").map(node -> section(node, name, this::alias)));
    Optional.ofNullable(domains.putIfAbsent(name, domain))
        .ifPresent(
            first ->
                problems.add(entry.line(), name + " is already declared on line " + first.line()));
    for (Alias alias : domain.aliasesOrNone().values()) {
      Optional.ofNullable(domain.accountsOrNone().get(alias.address().localPart()))
          .filter(account -> !account.isAbsent() && !alias.isAbsent())
          .ifPresent(
              account ->
                  problems.add(
                      alias.line(),
                      alias.address()
                          + " is also declared as an account, on line "
                          + account.line()
                          + "; use 'forward' there"));
    }
    field(fields, "alias-domains")
        .map(yaml::entries)
        .orElse(List.of())
        .forEach(alias -> readDomain(alias, Optional.of(name)));
  }

  private Map<String, At<String>> settings(Node node) {
    Map<String, At<String>> settings = new TreeMap<>();
    for (Entry entry : yaml.pairs(node)) {
      problems
          .check(entry.line(), () -> DomainSettings.named(entry.name().replace('_', '-')))
          .ifPresent(
              setting -> {
                At<String> value =
                    yaml.value(entry.body(), text -> text.isEmpty() ? "" : setting.canonical(text))
                        .orElse(new At<>(entry.line(), ""));
                if (settings.put(setting.name(), value) != null) {
                  problems.add(entry.line(), "'" + setting.name() + "' is given twice");
                }
              });
    }
    return settings;
  }

  private <T> Map<String, T> section(
      Node node, String domain, BiFunction<Entry, MailAddress, T> read) {
    Map<String, T> all = new LinkedHashMap<>();
    for (Entry entry : yaml.entries(node)) {
      problems
          .check(entry.line(), () -> AddressValidator.address(qualified(entry.name(), domain)))
          .ifPresent(
              address -> {
                if (!address.domain().equals(domain)) {
                  problems.add(entry.line(), address + " is not in the domain " + domain);
                } else if (all.put(address.localPart(), read.apply(entry, address)) != null) {
                  problems.add(entry.line(), address + " is declared twice");
                }
              });
    }
    return all;
  }

  private Account account(Entry entry, MailAddress address) {
    Map<String, Node> fields = yaml.fields(entry.body(), ACCOUNT_KEYS);
    List<String> passwordKeys = PASSWORD_KEYS.stream().filter(fields::containsKey).toList();
    if (passwordKeys.size() > 1) {
      problems.add(
          entry.line(), address + " has more than one of " + String.join(", ", passwordKeys));
    }
    if (fields.containsKey("keep-copy") && !fields.containsKey("forward")) {
      problems.add(YamlReader.line(fields.get("keep-copy")), "'keep-copy' needs 'forward'");
    }
    return new Account(
        entry.line(),
        address,
        isAbsent(fields),
        passwordKeys.stream()
            .findFirst()
            .flatMap(key -> yaml.value(field(fields, key), text -> password(key, text))),
        !fields.containsKey("initial-password"),
        yaml.value(field(fields, "name"), DisplayNames::normalize),
        yaml.value(field(fields, "quota"), DeclarationParser::quota),
        field(fields, "forward")
            .map(node -> new At<>(YamlReader.line(node), targets(node, address))),
        yaml.value(
                field(fields, "keep-copy"),
                text ->
                    bool(text)
                        .orElseThrow(
                            () ->
                                new IllegalArgumentException("'keep-copy' must be true or false")))
            .map(At::value)
            .orElse(false),
        yaml.value(field(fields, "suspended"), DeclarationParser::suspension),
        field(fields, "shared-with")
            .map(node -> new At<>(YamlReader.line(node), teamGrants(node, address.domain()))));
  }

  /** Parses {@code shared-with}: a list of users, or a mapping from each user to their options. */
  private Map<MailAddress, TeamGrant> teamGrants(Node node, String domain) {
    Map<MailAddress, TeamGrant> grants = new LinkedHashMap<>();
    for (Entry entry : yaml.entries(node)) {
      List<String> options =
          entry.body().map(yaml::items).orElse(List.of()).stream()
              .flatMap(
                  item -> yaml.value(Optional.of(item), DeclarationParser::shareOption).stream())
              .map(At::value)
              .toList();
      TeamGrant grant = new TeamGrant(options.contains("read-only"), options.contains("send-as"));
      problems
          .check(entry.line(), () -> AddressValidator.address(qualified(entry.name(), domain)))
          .filter(user -> grants.put(user, grant) != null)
          .ifPresent(user -> problems.add(entry.line(), user + " is listed twice"));
    }
    return grants;
  }

  private static String shareOption(String text) {
    String option = text.strip().replace('_', '-');
    if (!List.of("read-write", "read-only", "send-as").contains(option)) {
      throw new IllegalArgumentException(
          "'" + text + "' must be read-write, read-only or send-as; write several as a list");
    }
    return option;
  }

  private Alias alias(Entry entry, MailAddress address) {
    Map<String, Node> fields =
        entry
            .body()
            .filter(body -> !(body instanceof MappingNode))
            .map(targets -> Map.of("targets", targets))
            .orElseGet(() -> yaml.fields(entry.body(), ALIAS_KEYS));
    Alias alias =
        new Alias(
            entry.line(),
            address,
            isAbsent(fields),
            field(fields, "targets").map(node -> targets(node, address)).orElse(List.of()),
            listPolicy(fields, entry.line(), address));
    if (!alias.isAbsent() && alias.targets().isEmpty()) {
      problems.add(entry.line(), "the alias " + address + " has no targets");
    }
    return alias;
  }

  private Optional<ListPolicy> listPolicy(Map<String, Node> fields, int line, MailAddress alias) {
    if (LIST_KEYS.stream().noneMatch(fields::containsKey)) {
      return Optional.empty();
    }
    ListPolicyBody settings =
        new ListPolicyBody(
            yaml.value(field(fields, "post"), text -> ListPolicy.Posting.parse(text).word())
                .map(At::value),
            field(fields, "senders")
                .map(
                    node ->
                        targets(node, alias).stream()
                            .map(sender -> sender.value().toString())
                            .toList()),
            flag(fields, "list-id"),
            yaml.value(field(fields, "list-name"), text -> text).map(At::value),
            flag(fields, "rewrite-from"));
    return problems.check(line, () -> settings.applyTo(ListPolicy.NONE).requireValidFor(alias));
  }

  private Optional<Boolean> flag(Map<String, Node> fields, String key) {
    return yaml.value(
            field(fields, key),
            text ->
                bool(text)
                    .orElseThrow(
                        () -> new IllegalArgumentException("'" + key + "' must be true or false")))
        .map(At::value);
  }

  private List<At<MailAddress>> targets(Node node, MailAddress owner) {
    List<Node> items = yaml.items(node);
    if (items.size() > MAX_TARGETS) {
      problems.add(YamlReader.line(node), owner + " has more than " + MAX_TARGETS + " targets");
    }
    return items.stream()
        .flatMap(
            item -> yaml.value(Optional.of(item), text -> target(text, owner.domain())).stream())
        .toList();
  }

  private static MailAddress target(String text, String domain) {
    if (!text.strip().startsWith("\"") && text.matches("(?s).*[,;].*")) {
      throw new IllegalArgumentException(
          "write several targets as a list, such as [alice, bob@example.net]");
    }
    return ForwardTargetParser.address(qualified(text.strip(), domain));
  }

  private boolean isAbsent(Map<String, Node> fields) {
    return yaml.value(
            field(fields, "state"),
            text ->
                switch (text) {
                  case "present" -> false;
                  case "absent" -> true;
                  default ->
                      throw new IllegalArgumentException("'state' must be present or absent");
                })
        .map(At::value)
        .orElse(false);
  }

  private static ImportedPassword password(String key, String text) {
    // An account may keep a short password that it has; the planner checks those that it sets.
    ImportedPassword password = ImportedPassword.of(text, 1);
    if (key.equals("password-hash") && password instanceof ImportedPassword.Plain) {
      throw new IllegalArgumentException(
          "'password-hash' is not a hash; it must begin like $2y$ or {SSHA}");
    }
    return password;
  }

  private static long quota(String text) {
    String size = text.strip();
    return size.equalsIgnoreCase("unlimited") || size.equals("0")
        ? Quotas.UNLIMITED
        : SettingType.SIZE
            .parser()
            .apply(size)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "'quota' must be a size such as 5GiB, or unlimited, not '" + text + "'"));
  }

  private static Optional<Suspension> suspension(String text) {
    Optional<String> inbound =
        bool(text)
            .map(isSuspended -> isSuspended ? Optional.of("keep") : Optional.<String>empty())
            .orElse(Optional.of(text.strip().toLowerCase(Locale.ROOT)));
    return inbound.map(
        word ->
            Suspension.ofAccount(Suspension.Party.OPERATOR, word)
                .orElseThrow(
                    () ->
                        new IllegalArgumentException(
                            "'suspended' must be true, false, keep, defer or forward")));
  }

  private static Optional<Boolean> bool(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> Optional.of(true);
      case "false", "no", "off" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  private static String qualified(String name, String domain) {
    return name.contains("@") ? name : name + "@" + domain;
  }

  private static Optional<Node> field(Map<String, Node> fields, String key) {
    return Optional.ofNullable(fields.get(key));
  }
}
