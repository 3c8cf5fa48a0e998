package dev.staffetta.admin.account;

import com.google.common.collect.Maps;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.admin.endpoint.AddressValidator;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DisplayNames;
import dev.staffetta.ports.DomainSettingsStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Creates an account for each line {@code address,password}, several at a time. A line that fails
 * does not affect the others.
 *
 * <p>{@link AccountCsvReader} parses the lines. A password may already be hashed ({@link
 * ImportedPassword}). An existing account only gets a name that it lacks, so a corrected file can
 * be imported again. Each request carries only a few lines, so that it is answered quickly; a long
 * file is sent in many requests, several at a time.
 */
public final class AccountImporter {
  /** Maximum number of lines per request. */
  static final int MAX_LINES = 100;

  /** High, because the time is spent waiting for the store, which batches concurrent writes. */
  private static final int PARALLELISM = 64;

  private final Directory directory;
  private final boolean createsDomains;
  private final Supplier<DisplayNames> names;
  private final Supplier<DomainSettingsStore> settings;
  private final AdminRequest request;
  private final AccountCsvOptions options;

  /** Accounts that were added together with their domains, until their lines are counted. */
  private final Set<AccountId> addedWithDomain = ConcurrentHashMap.newKeySet();

  /**
   * Creates an importer for one request.
   *
   * @param createsDomains whether to create missing domains
   */
  AccountImporter(
      Directory directory,
      Supplier<DisplayNames> names,
      Supplier<DomainSettingsStore> settings,
      boolean createsDomains,
      AdminRequest request) {
    this.directory = directory;
    this.createsDomains = createsDomains;
    this.names = names;
    this.settings = settings;
    this.request = request;
    this.options = AccountCsvOptions.of(request);
  }

  /**
   * The result of one import request.
   *
   * @param added the number of accounts created
   * @param failures the lines that failed, in order
   * @param present the number of accounts that already existed
   * @param withoutPassword the addresses of the new accounts that need a password link
   */
  public record Result(
      int added, List<Failure> failures, int present, List<String> withoutPassword) {
    public Result {
      withoutPassword = List.copyOf(withoutPassword);
      failures = List.copyOf(failures);
    }
  }

  /**
   * A line that could not be imported.
   *
   * @param line its number in the file
   * @param address as much of the address as could be read
   */
  public record Failure(long line, String address, String error) {}

  /** A validated line, or the reason why it is invalid. */
  private sealed interface Entry {
    record Account(long line, ImportedAccount fields, ImportedPassword password) implements Entry {
      AccountId account() {
        return fields.id();
      }

      /** With the quota, since a repeated import does not set that of an existing account. */
      Directory.NewAccount toNewAccount() {
        OptionalLong quota = fields.quota().stream().mapToLong(Long::longValue).findAny();
        return password instanceof ImportedPassword.Hashed hashed
            ? new Directory.NewAccount(account(), hashed.hash(), true, quota)
            : new Directory.NewAccount(
                account(), ((ImportedPassword.Plain) password).text(), false, quota);
      }

      Outcome failed(String reason) {
        return new Outcome.Failed(new Failure(line, account().address(), reason));
      }
    }

    record Unreadable(Failure failure) implements Entry {}
  }

  /**
   * Creates the accounts listed in part of a CSV file.
   *
   * @param firstLine the 1-based number of the part's first line in the file
   */
  CompletionStage<Result> run(String csv, long firstLine, Materializer materializer) {
    List<String> lines = csv.lines().toList();
    if (lines.size() > MAX_LINES) {
      throw new IllegalArgumentException(
          "at most " + MAX_LINES + " lines a request, not " + lines.size());
    }
    AccountCsvReader rows = new AccountCsvReader(lines.iterator(), firstLine, options.invites());
    List<Entry> entries = new ArrayList<>();
    while (rows.hasNext()) {
      entry(rows.nextLine(), rows.next()).ifPresent(entries::add);
    }
    return createDomains(entries)
        .thenCompose(done -> mayReachLimit(entries))
        .thenCompose(
            isInOrder ->
                Source.from(entries)
                    .mapAsync(isInOrder ? 1 : PARALLELISM, this::add)
                    .runWith(Sink.seq(), materializer))
        .thenApply(AccountImporter::result);
  }

  /** If so, a domain's last places must go to the first lines, as they do in the preview. */
  private CompletionStage<Boolean> mayReachLimit(List<Entry> entries) {
    Map<String, Long> lines =
        entries.stream()
            .flatMap(
                entry ->
                    entry instanceof Entry.Account line
                        ? Stream.of(line.account().domain())
                        : Stream.empty())
            .collect(Collectors.groupingBy(domain -> domain, Collectors.counting()));
    return Stages.map(
            Maps.filterValues(lines, count -> count > 1).keySet(),
            domain ->
                placesLeft(domain)
                    .thenApply(places -> places > 0 && places < lines.get(domain))
                    // Each of the domain's lines will report the cause.
                    .exceptionally(failure -> false))
        .thenApply(all -> all.contains(true));
  }

  private CompletionStage<Integer> placesLeft(String domain) {
    return Stages.done()
        .thenCompose(start -> settings.get().cached(domain))
        .thenCompose(
            found ->
                found
                    .get(DomainSettings.MAX_ACCOUNTS)
                    .map(limit -> directory.accounts(domain).thenApply(all -> limit - all.size()))
                    .orElseGet(() -> CompletableFuture.completedStage(Integer.MAX_VALUE)));
  }

  private Optional<Entry> entry(long line, AccountCsvParser.Row row) {
    if (row instanceof AccountCsvParser.Row.Unreadable unreadable) {
      return Optional.of(
          new Entry.Unreadable(new Failure(line, unreadable.address(), unreadable.error())));
    }
    if (!(row instanceof AccountCsvParser.Row.Account account)) {
      return Optional.empty();
    }
    try {
      ImportedAccount fields = ImportedAccount.of(options.withDefaultScheme(account), options);
      request.requireDomain(fields.id().domain());
      return Optional.of(
          new Entry.Account(
              line,
              fields,
              fields.password().orElseGet(() -> new ImportedPassword.Plain(RandomSecret.token()))));
    } catch (IllegalArgumentException | Refusal e) {
      return Optional.of(
          new Entry.Unreadable(new Failure(line, account.address(), e.getMessage())));
    }
  }

  /**
   * Creates the missing domains, together with their accounts where possible. Failures are ignored
   * here, since they are reported for each account later.
   */
  private CompletionStage<Void> createDomains(List<Entry> entries) {
    Map<String, List<Directory.NewAccount>> byDomain = new TreeMap<>();
    for (Entry entry : entries) {
      if (createsDomains
          && entry instanceof Entry.Account line
          && AddressValidator.isQualified(line.account().domain())) {
        byDomain
            .computeIfAbsent(line.account().domain(), name -> new ArrayList<>())
            .add(line.toNewAccount());
      }
    }
    return CompletableFuture.allOf(
        byDomain.entrySet().stream()
            .map(
                domain ->
                    addDomain(domain.getKey(), domain.getValue())
                        .handle((done, failure) -> null)
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletionStage<Void> addDomain(String name, List<Directory.NewAccount> accounts) {
    return directory
        .importDomain(name, accounts)
        .thenCompose(
            added -> {
              addedWithDomain.addAll(added);
              return added.isEmpty()
                  ? directory.addDomain(name)
                  : CompletableFuture.completedStage(null);
            });
  }

  /** The outcome of importing one line. */
  private sealed interface Outcome {
    record Added(ImportedAccount account) implements Outcome {}

    record Present() implements Outcome {}

    record Failed(Failure failure) implements Outcome {}
  }

  private static Result result(List<Outcome> outcomes) {
    List<Failure> failures = new ArrayList<>();
    int present = 0;
    List<String> withoutPassword = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      if (outcome instanceof Outcome.Failed failed) {
        failures.add(failed.failure());
      } else if (outcome instanceof Outcome.Present) {
        present++;
      } else if (outcome instanceof Outcome.Added added && added.account().password().isEmpty()) {
        withoutPassword.add(added.account().id().address());
      }
    }
    return new Result(
        outcomes.size() - failures.size() - present, failures, present, withoutPassword);
  }

  private CompletionStage<Outcome> add(Entry entry) {
    if (entry instanceof Entry.Unreadable unreadable) {
      return CompletableFuture.completedFuture(new Outcome.Failed(unreadable.failure()));
    }
    Entry.Account line = (Entry.Account) entry;
    if (addedWithDomain.remove(line.account())) {
      return setNameAndQuota(line);
    }
    return directory
        .importAccount(line.toNewAccount())
        .<CompletionStage<Outcome>>handle(
            (done, failure) ->
                failure == null
                    ? setNameAndQuota(line)
                    : classifyRefusal(line, Refusal.of(failure)))
        .thenCompose(outcome -> outcome);
  }

  /**
   * Classifies a refusal. An address that belongs to an existing account counts as present; one
   * taken by an alias is a failure.
   */
  private CompletionStage<Outcome> classifyRefusal(Entry.Account line, Refusal refusal) {
    Outcome failed = line.failed(refusal.getMessage());
    return refusal.code() == Refusal.Code.ALREADYEXISTS
        ? directory
            .findAccount(line.account().mailAddress())
            .thenCompose(
                found ->
                    found
                        .filter(existing -> existing.address().equals(line.account().address()))
                        .map(existing -> setMissingName(existing, line))
                        .orElseGet(() -> CompletableFuture.completedStage(failed)))
        : CompletableFuture.completedFuture(failed);
  }

  private CompletionStage<Outcome> setNameAndQuota(Entry.Account line) {
    ImportedAccount fields = line.fields();
    Outcome added = new Outcome.Added(fields);
    if (fields.name().isEmpty() && fields.quota().isEmpty() && request.caller().isOperator()) {
      return CompletableFuture.completedStage(added);
    }
    return directory
        .requireAccount(line.account().mailAddress())
        .thenCompose(
            account ->
                fields
                    .quota()
                    .map(limit -> directory.setQuota(account, OptionalLong.of(limit)))
                    .orElseGet(Stages::done)
                    .thenCompose(done -> request.issuesLoginOf(account))
                    .thenCompose(done -> names.get().set(account, fields.name())))
        .handle(
            (done, failure) ->
                failure == null
                    ? added
                    : line.failed(
                        "added, but check its name and quota: "
                            + Refusal.of(failure).getMessage()));
  }

  private CompletionStage<Outcome> setMissingName(AccountId existing, Entry.Account line) {
    String name = line.fields().name();
    CompletionStage<Void> named =
        name.isEmpty()
            ? Stages.done()
            : request
                .requireAuthorityOver(existing)
                .thenCompose(allowed -> names.get().setIfMissing(existing, name));
    return named.handle(
        (done, failure) ->
            failure == null
                ? new Outcome.Present()
                : line.failed(Refusal.of(failure).getMessage()));
  }
}
