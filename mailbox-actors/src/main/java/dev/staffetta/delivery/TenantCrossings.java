package dev.staffetta.delivery;

import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.recipient.AliasExpansion;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.domain.recipient.TenantDirectory.Tenant;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailClient;
import dev.staffetta.model.Origin;
import dev.staffetta.model.Sender;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Where a message passes from one tenant to another, and who is accountable for it. As for a remote
 * address, that is the account that forwards it, else the account that sent it, else the domain of
 * the alias (decision 0190).
 */
final class TenantCrossings {
  private final DeliveryProgress mail;
  private final ResolvedRecipients all;
  private final Map<String, Tenant> tenants;
  private final Map<AccountId, AliasExpansion.Route> routes;
  private final Map<AccountId, Crossing> byAccount = new HashMap<>();
  private final Set<Crossing> crossings = new LinkedHashSet<>();

  /** One recipient of an accountable sender. */
  record Crossing(Origin origin, MailAddress address, NamedBy namedBy) {
    boolean isDirect() {
      return namedBy == NamedBy.SENDER;
    }
  }

  /** Who chose a recipient. */
  enum NamedBy {
    /** Such an address counts once, since the other tenant chooses how many targets it has. */
    SENDER,
    REDIRECT,
    /** An alias, a list or a forward. */
    DIRECTORY
  }

  /**
   * @param tenants has each of {@link #domains}
   */
  TenantCrossings(DeliveryProgress mail, ResolvedRecipients all, Map<String, Tenant> tenants) {
    this.mail = mail;
    this.all = all;
    this.tenants = tenants;
    this.routes = all.paths().expansion().routesToAccounts();
    all.accounts()
        .forEach(
            (account, recipient) -> {
              Optional<Crossing> direct = direct(recipient);
              Optional<Crossing> passedOn = passedOn(account, recipient);
              direct.ifPresent(crossings::add);
              passedOn.ifPresent(crossings::add);
              passedOn.or(() -> direct).ifPresent(last -> byAccount.put(account, last));
            });
    all.forwarders().keySet().stream()
        .filter(all.remote()::containsKey)
        .forEach(address -> direct(all.remote().get(address)).ifPresent(crossings::add));
  }

  /** The hosted domains that take part; none if nobody can be accountable for the message. */
  static List<String> domains(DeliveryProgress mail, ResolvedRecipients all) {
    if (mail.initiator().isEmpty()
        && !mail.isRedirected()
        && (isSystemMail(mail) || !all.paths().expansion().hasTargets())) {
      return List.of();
    }
    Set<String> domains = new HashSet<>();
    mail.localAuthors().forEach(author -> domains.add(author.domain()));
    mail.path().redirector().ifPresent(account -> domains.add(account.domain()));
    all.paths()
        .expansion()
        .steps()
        .forEach(
            (address, step) -> {
              if (!(step.resolution() instanceof AddressResolution.NoSuchDomain)) {
                domains.add(address.domain());
              }
              step.resolution().owner().ifPresent(account -> domains.add(account.domain()));
            });
    return List.copyOf(domains);
  }

  boolean isEmpty() {
    return crossings.isEmpty() && !leavesAuthors();
  }

  /** The accountable senders, the one that sent the message first. */
  List<Sender> senders() {
    return Stream.concat(
            initiator().map(Origin::sender).filter(any -> leavesAuthors()).stream(),
            crossings.stream().map(crossing -> crossing.origin().sender()))
        .distinct()
        .toList();
  }

  List<Crossing> of(Sender sender) {
    return crossings.stream().filter(each -> each.origin().sender().equals(sender)).toList();
  }

  /** The last crossing on the way to an account. */
  Optional<Crossing> to(AccountId account) {
    return Optional.ofNullable(byAccount.get(account));
  }

  /** The account whose forwarding leads to this one. */
  Optional<AccountId> forwarderTo(AccountId account) {
    return Optional.ofNullable(routes.get(account)).flatMap(AliasExpansion.Route::forwarder);
  }

  /** Whether an account of another tenant has written or changed the message. */
  boolean isInboundFor(AccountId account) {
    return mail.localAuthors().stream()
        .anyMatch(author -> differ(author.domain(), account.domain()));
  }

  /** Whether the message is inbound for any account. */
  boolean leavesAuthors() {
    return Stream.concat(all.accounts().keySet().stream(), all.forwarders().values().stream())
        .anyMatch(this::isInboundFor);
  }

  /** The sender of the message, if it is an account of another tenant than this one. */
  Optional<Sender> foreignSender(AccountId account) {
    return initiator()
        .map(Origin::sender)
        .filter(sender -> differ(sender.domain(), account.domain()));
  }

  /** Bounces, warnings and notices. */
  private static boolean isSystemMail(DeliveryProgress mail) {
    return mail.envelope().reversePath().isEmpty() && mail.trace().client().equals(MailClient.NONE);
  }

  private Optional<Crossing> direct(MailAddress recipient) {
    return initiator()
        .filter(origin -> !mail.isRedirected())
        .filter(origin -> differ(origin.sender().domain(), recipient.domain()))
        .map(origin -> new Crossing(origin, all.name(recipient), NamedBy.SENDER));
  }

  private Optional<Crossing> passedOn(AccountId account, MailAddress recipient) {
    Optional<Origin> forwarder =
        Stream.concat(forwarderTo(account).stream(), mail.path().redirector().stream())
            .filter(passer -> differ(passer.domain(), account.domain()))
            .findFirst()
            .map(Sender::of)
            .map(
                sender ->
                    mail.submissionBy(sender)
                        .orElseGet(() -> new Origin(sender, Origin.Kind.FORWARD)));
    NamedBy namedBy =
        mail.isRedirected() && !isTarget(account) ? NamedBy.REDIRECT : NamedBy.DIRECTORY;
    return forwarder
        .or(() -> originBehindAlias(account, recipient))
        .map(origin -> new Crossing(origin, account.mailAddress(), namedBy));
  }

  private Optional<Origin> originBehindAlias(AccountId account, MailAddress recipient) {

    if (mail.isRedirected()
        || !isTarget(account)
        || !differ(recipient.domain(), account.domain())) {
      return Optional.empty();
    }
    Origin.Kind kind = all.lists().expanded().isEmpty() ? Origin.Kind.FORWARD : Origin.Kind.LIST;
    Sender domain = Sender.ofDomain(tenantOf(recipient.domain()).domain());
    return initiator()
        .filter(origin -> !differ(origin.sender().domain(), recipient.domain()))
        .or(() -> Optional.of(new Origin(domain, kind)));
  }

  /** Whether an alias or a forward leads to the account. */
  private boolean isTarget(AccountId account) {
    return routes.containsKey(account) && routes.get(account).namedBy().isPresent();
  }

  private Optional<Origin> initiator() {
    return mail.initiator().filter(origin -> origin.sender().account().isPresent());
  }

  private boolean differ(String domain, String other) {
    return !tenantOf(domain).isSame(tenantOf(other));
  }

  private Tenant tenantOf(String domain) {
    return tenants.getOrDefault(domain, new Tenant(domain, Optional.empty()));
  }
}
