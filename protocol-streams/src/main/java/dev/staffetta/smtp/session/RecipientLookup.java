package dev.staffetta.smtp.session;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.smtp.SmtpRole;
import dev.staffetta.smtp.SmtpService;
import dev.staffetta.smtp.grammar.SmtpPathSyntax;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The effect that looks up the recipient of a RCPT (RFC 5321 4.1.1.3).
 *
 * @param address empty: this host's postmaster
 * @param sender empty: the null sender
 * @param account that is to send to it; empty: another server's
 * @param isCounted whether the recipient counts against the account's sending limits
 */
public record RecipientLookup(
    Optional<MailAddress> address,
    Optional<MailAddress> sender,
    Optional<AccountId> account,
    boolean isCounted)
    implements SmtpEffect<RecipientLookup.Found> {
  /** Domains whose postmaster is looked for. */
  private static final int MAX_POSTMASTERS = 10;

  /**
   * Who it is.
   *
   * @param address with the domain, where the client gave none
   */
  public record Found(MailAddress address, DeliveryService.RecipientStatus kind) {}

  @Override
  public CompletionStage<Found> run(SmtpEnvironment with) {
    return lookUp(with.service());
  }

  /** Asks a service. */
  public CompletionStage<Found> lookUp(SmtpService service) {
    CompletionStage<Found> found =
        address.isPresent()
            ? find(address.get(), service)
                .thenCompose(
                    recipient ->
                        isPostmasterOfHost(recipient, service)
                            ? findPostmaster(service)
                            : CompletableFuture.completedStage(recipient))
            : findPostmaster(service);
    return found.thenCompose(recipient -> counted(recipient, service));
  }

  private CompletionStage<Found> findPostmaster(SmtpService service) {
    return postmasters(service).thenCompose(all -> findFirst(all, 0, service));
  }

  /**
   * Whether it is this host's postmaster by the host's name, which greetings and reports tell, or
   * by the address at which another server found it (RFC 5321 4.5.1, 4.1.3).
   */
  private static boolean isPostmasterOfHost(Found recipient, SmtpService service) {
    String domain = recipient.address().domain();
    return recipient.kind() == DeliveryService.RecipientStatus.REMOTE
        && recipient.address().localPart().equalsIgnoreCase("postmaster")
        && (domain.equalsIgnoreCase(service.hostName())
            || (service.role() == SmtpRole.RECEIVE && SmtpPathSyntax.isAddressLiteral(domain)));
  }

  /** Only what leaves the cluster is limited: that is what a stolen password is wanted for. */
  private CompletionStage<Found> counted(Found found, SmtpService service) {
    return found.kind() == DeliveryService.RecipientStatus.REMOTE
            && account.isPresent()
            && isCounted
        ? service.accounts().countRecipient(account.get()).thenApply(counted -> found)
        : CompletableFuture.completedStage(found);
  }

  private CompletionStage<Found> find(MailAddress address, SmtpService service) {
    return service
        .deliveries()
        .find(address, sender, account)
        .thenApply(kind -> new Found(address, kind));
  }

  /** The first that there is, or else the last. */
  private CompletionStage<Found> findFirst(
      List<MailAddress> addresses, int at, SmtpService service) {
    return find(addresses.get(at), service)
        .thenCompose(
            found ->
                at + 1 < addresses.size() && found.kind() == DeliveryService.RecipientStatus.UNKNOWN
                    ? findFirst(addresses, at + 1, service)
                    : CompletableFuture.completedStage(found));
  }

  /**
   * The postmaster of the configured domain; else of the local domain that the host is in, or of
   * the first ones (RFC 5321 4.5.1): a domain without accounts has none.
   */
  private static CompletionStage<List<MailAddress>> postmasters(SmtpService service) {
    String configured = service.settings().postmasterDomain();
    return configured.isEmpty()
        ? service
            .directory()
            .domains()
            .thenApply(domains -> postmasters(domains, service.hostName()))
        : CompletableFuture.completedFuture(List.of(new MailAddress("postmaster", configured)));
  }

  private static List<MailAddress> postmasters(List<String> domains, String hostName) {
    String host = hostName.toLowerCase(Locale.ROOT);
    Stream<String> own =
        domains.stream()
            .filter(domain -> host.equals(domain) || host.endsWith("." + domain))
            .sorted(Comparator.comparingInt(String::length).reversed());
    List<MailAddress> all =
        Stream.concat(own, domains.stream())
            .distinct()
            .limit(MAX_POSTMASTERS)
            .map(domain -> new MailAddress("postmaster", domain))
            .toList();
    return all.isEmpty() ? List.of(new MailAddress("postmaster", host)) : all;
  }
}
