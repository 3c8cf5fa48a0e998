package dev.staffetta.delivery;

import dev.staffetta.domain.Destinations;
import dev.staffetta.domain.Recipients;
import dev.staffetta.domain.Resolution;
import dev.staffetta.incoming.learning.MessageReading;
import dev.staffetta.incoming.learning.Readers;
import dev.staffetta.incoming.reports.ReportIntake;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Deliveries;
import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.ReheadedMessage;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.relay.RelayQueues;
import dev.staffetta.relay.Report.ReportedRecipient;
import dev.staffetta.relay.SenderReports;
import dev.staffetta.rules.AnswerDesk;
import dev.staffetta.rules.MailRules;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's {@link Deliveries}. A message goes to the INBOX of each local account once, however
 * many of the addresses resolve to it, and to the relay queues of remote domains.
 *
 * <p>A message is accepted when every copy is stored or the sender has been notified of the
 * recipients that failed. Retrying the same message keeps what was stored before and creates no
 * duplicates, because mailboxes and queues recognize the content ids.
 */
public final class MailDeliveries implements Deliveries {
  private static final Logger log = LoggerFactory.getLogger(MailDeliveries.class);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final Recipients recipients;
  private final Quotas quotas;
  private final Accounts accounts;
  private final ForwardingGuard guard;
  private final LocalPlacement placement;
  private final Readers readers;
  private final Distribution distribution;
  private final Materializer materializer;
  private final Clock clock;
  private final SenderRewriting rewriting;
  private final DeliveryReports reports;
  private final DeliveryNews news;
  private final RuledPlacement ruled;

  /** Set once, when the queues are there. */
  private volatile Optional<RelayQueues> queues = Optional.empty();

  /**
   * @param accounts count the recipients of Sieve redirects
   * @param incomingReports looks for reports in what strangers send
   * @param distribution how a message is brought to all its mailboxes and queues
   * @param rules of accounts that have some
   * @param answers sends by these deliveries what is answered for who is away
   * @param forwarding key of rewritten senders; empty: none is
   * @param meters where is told how long it takes
   */
  public MailDeliveries(
      Recipients recipients,
      Quotas quotas,
      Accounts accounts,
      Mailboxes mailboxes,
      Folders folders,
      Readers readers,
      ReportIntake incomingReports,
      Materializer materializer,
      Clock clock,
      Distribution distribution,
      MailRules rules,
      Function<Deliveries, AnswerDesk> answers,
      String forwarding,
      DeliveryReports.Settings reports,
      MeterRegistry meters) {
    this.recipients = recipients;
    this.quotas = quotas;
    this.accounts = accounts;
    this.guard = new ForwardingGuard(recipients);
    this.placement = new LocalPlacement(mailboxes, folders, readers, incomingReports, meters);
    this.readers = readers;
    this.distribution = distribution;
    this.materializer = materializer;
    this.clock = clock;
    this.rewriting = new SenderRewriting(forwarding);
    this.reports = new DeliveryReports(this, reports, materializer, clock);
    this.news = new DeliveryNews(this.reports, distribution);
    this.ruled = new RuledPlacement(rules, answers.apply(this), placement, folders, distribution);
  }

  /** Sends mail for other domains through these queues from now on. */
  public void relayThrough(RelayQueues relay) {
    queues = Optional.of(relay);
  }

  /** Reports go the way of all mail. */
  public SenderReports reports() {
    return reports;
  }

  @Override
  public boolean isRelaying() {
    return queues.isPresent();
  }

  @Override
  public CompletionStage<Recipient> find(MailAddress recipient) {
    Optional<MailAddress> sender = rewriting.original(recipient, clock.instant());
    if (sender.isPresent()) {
      return leadsSomewhere(sender.get())
          .thenApply(who -> who == Recipient.UNKNOWN ? who : Recipient.RETURN);
    }
    return recipients
        .resolve(recipient)
        .thenCompose(
            resolution -> {
              if (resolution instanceof Resolution.NoSuchDomain) {
                return CompletableFuture.completedStage(Recipient.REMOTE);
              }
              if (resolution instanceof Resolution.Account found) {
                return localIfRoom(found.account());
              }
              if (resolution instanceof Resolution.Forwarded forwarded && forwarded.keepsCopy()) {
                return localIfRoom(forwarded.account());
              }
              return resolution instanceof Resolution.Unknown
                  ? CompletableFuture.completedStage(Recipient.UNKNOWN)
                  : leadsSomewhere(recipient);
            });
  }

  /** What leads to others may lead to accounts that are no more. */
  private CompletionStage<Recipient> leadsSomewhere(MailAddress address) {
    return recipients
        .destinations(List.of(address))
        .thenCompose(
            all -> {
              if (all.isEmpty()) {
                return CompletableFuture.completedStage(Recipient.UNKNOWN);
              }
              // Where others are behind it too, they are to have their mail.
              return all.remote().isEmpty() && all.accounts().size() == 1
                  ? localIfRoom(all.accounts().keySet().iterator().next())
                  : CompletableFuture.completedStage(Recipient.LOCAL);
            });
  }

  private CompletionStage<Recipient> localIfRoom(AccountId account) {
    return quotas
        .hasRoom(account, 1)
        .thenApply(hasRoom -> hasRoom ? Recipient.LOCAL : Recipient.FULL);
  }

  @Override
  public CompletionStage<Void> deliver(Envelope envelope, SpooledMessage message) {
    Instant now = clock.instant();
    return destinations(envelope, now)
        .thenCompose(
            all -> {
              if (all.isEmpty()) {
                throw new Refusal(Refusal.Code.UNAVAILABLE, "no recipient is here any more");
              }
              return bring(new Journey(envelope, message, message, now, Set.of()), all, () -> DONE);
            })
        .thenRun(
            () ->
                envelope
                    .options()
                    .submitter()
                    .ifPresent(
                        owner ->
                            readers
                                .contacts()
                                .sent(owner, envelope.recipients(), message.summary().envelope())));
  }

  /**
   * A message on its way, and how far it has come.
   *
   * @param onward the same by the name under which it goes to other servers
   * @param passed accounts whose rules have sent it on
   */
  private record Journey(
      Envelope envelope,
      SpooledMessage message,
      SpooledMessage onward,
      Instant now,
      Set<AccountId> passed) {}

  /**
   * Places a message here and queues it for other servers.
   *
   * @param limit is asked before anything is queued, and may refuse
   */
  private CompletionStage<Void> bring(
      Journey mail, Destinations all, Supplier<CompletionStage<Void>> limit) {
    if (!all.remote().isEmpty() && queues.isEmpty()) {
      throw new Refusal(
          Refusal.Code.UNAVAILABLE, "mail to other servers cannot be sent from here yet");
    }
    if (all.remote().isEmpty()) {
      return place(mail, all, places(mail, all, List.of()));
    }
    return guard
        .isForgery(mail.envelope(), all)
        .thenCompose(
            isForgery ->
                isForgery
                    ? keepHere(mail, all)
                    : limit.get().thenCompose(allowed -> forward(mail, all)));
  }

  /** An account keeps what it would forward; an alias refuses it for its addresses elsewhere. */
  private CompletionStage<Void> keepHere(Journey mail, Destinations all) {
    log.info("{} fails DMARC for a local domain and is not forwarded", mail.message().content());
    Destinations kept = all.withoutCircles(account -> true);
    List<Distribution.Destination> places = places(mail, kept, List.of());
    if (!kept.remote().isEmpty()) {
      places.add(
          new Distribution.Destination(
              kept.remote().values().stream().distinct().toList(),
              () -> CompletableFuture.failedStage(ForwardingGuard.refusal())));
    }
    return place(mail, kept, places);
  }

  private CompletionStage<Void> forward(Journey mail, Destinations all) {
    return MessageStart.of(mail.message(), materializer)
        .thenCompose(
            start -> {
              Destinations open =
                  all.withoutCircles(account -> start.wasSentOnBy(account.address()));
              List<OnwardMail> onward =
                  OnwardMail.of(mail.envelope(), open, mail.onward(), start, rewriting, mail.now());
              return place(mail, open, places(mail, open, onward));
            });
  }

  private CompletionStage<Void> place(
      Journey mail, Destinations all, List<Distribution.Destination> places) {
    Envelope envelope = mail.envelope();
    SpooledMessage message = mail.message();
    Instant now = mail.now();
    return distribution
        .bring(places)
        .thenCompose(
            refused -> {
              List<ReportedRecipient> failed = DeliveryNews.failed(all, refused, now);
              return news.tellFailures(envelope, all, failed, message, now)
                  .thenCompose(told -> news.tellSuccess(envelope, all, failed, message, now));
            });
  }

  /**
   * Also who is behind an address that we made of a sender. That is nobody else's, not even where a
   * domain has an alias for all that is nobody's, and takes only what comes back to the sender:
   * whoever got his mail knows the address, and could send to him through us.
   */
  private CompletionStage<Destinations> destinations(Envelope envelope, Instant now) {
    List<MailAddress> addresses = envelope.recipients();
    Optional<MailAddress> sender =
        addresses.stream().flatMap(address -> rewriting.original(address, now).stream()).findAny();
    if (sender.isEmpty()) {
      return recipients.destinations(addresses);
    }
    if (envelope.reversePath().isPresent() || addresses.size() > 1) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.NOPERM,
              "the sender of a forwarded mail gets reports only, each by itself"));
    }
    return recipients
        .destinations(List.of(sender.get()))
        .thenApply(all -> all.ledToBy(addresses.get(0)));
  }

  /** Where it goes: the INBOXes of accounts here, and the queues of other domains. */
  private List<Distribution.Destination> places(
      Journey mail, Destinations all, List<OnwardMail> onward) {
    List<Distribution.Destination> places = new ArrayList<>();
    MessageReading reading = readers.reading(mail.message());
    all.accounts()
        .forEach(
            (account, recipient) ->
                places.add(
                    new Distribution.Destination(
                        List.of(recipient), way(mail, all, account, recipient, reading))));
    for (OnwardMail copy : onward) {
      places.add(
          new Distribution.Destination(
              copy.outbound().recipients(),
              () ->
                  queues
                      .orElseThrow()
                      .accept(copy.outbound(), copy.message())
                      .whenComplete(
                          (accepted, failure) -> logged(copy, mail.message(), failure == null))));
    }
    return places;
  }

  private Supplier<CompletionStage<Void>> way(
      Journey mail,
      Destinations all,
      AccountId account,
      MailAddress recipient,
      MessageReading reading) {
    if (mail.envelope().isJunkFor(recipient)) {
      return () -> placement.place(account, mail.message(), true, mail.now());
    }
    Supplier<CompletionStage<Void>> good =
        all.ruled().contains(account) && !mail.passed().contains(account)
            ? ruled.way(arrival(mail, all, account, recipient))::go
            : () -> placement.place(account, mail.message(), false, mail.now());
    return RepeatedEnvelope.isStrangers(mail.envelope().options())
        ? placement.judged(account, mail.message(), reading, good, mail.now())
        : good;
  }

  private RuledPlacement.Arrival arrival(
      Journey mail, Destinations all, AccountId account, MailAddress recipient) {
    return new RuledPlacement.Arrival(
        account,
        mail.envelope(),
        recipient,
        all.expanded().contains(recipient),
        mail.message(),
        mail.now(),
        targets -> sendOn(mail, all, account, recipient, targets));
  }

  /** As if the account forwarded its mail there: but what comes back to it stays in its INBOX. */
  private CompletionStage<Void> sendOn(
      Journey mail,
      Destinations all,
      AccountId account,
      MailAddress recipient,
      List<MailAddress> targets) {
    SpooledMessage message = mail.message();
    Set<AccountId> passed = new HashSet<>(mail.passed());
    passed.add(account);
    Journey further =
        new Journey(
            new RepeatedEnvelope(mail.envelope().options(), all).sentOn(mail.envelope(), recipient),
            message,
            // Where the account forwards its mail, too, the queues know that by its own name.
            all.forwarders().containsValue(account)
                ? new ReheadedMessage(
                    message, message.content().derived("rules"), ByteString.emptyByteString(), 0)
                : message,
            mail.now(),
            passed);
    return recipients
        .destinations(targets)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                throw new Refusal(Refusal.Code.NONEXISTENT, "nobody is at " + targets);
              }
              return bring(
                      further,
                      found.sentOnBy(account, recipient, all.name(recipient)),
                      () -> count(account, found))
                  .thenRun(
                      () -> {
                        if (!found.nowhere().isEmpty()) {
                          throw new Refusal(
                              Refusal.Code.NONEXISTENT, "nobody is at " + found.nowhere());
                        }
                      });
            });
  }

  /** As for submitted mail, the addresses in other domains that the account itself names. */
  private CompletionStage<Void> count(AccountId account, Destinations targets) {
    CompletionStage<Void> counted = DONE;
    for (Map.Entry<MailAddress, MailAddress> remote : targets.remote().entrySet()) {
      if (remote.getKey().equals(remote.getValue())) {
        counted = counted.thenCompose(before -> accounts.countRecipient(account));
      }
    }
    return counted;
  }

  private static void logged(OnwardMail mail, SpooledMessage message, boolean isAccepted) {
    log.info(
        "{} {} the queue for {} as {}",
        message.content(),
        isAccepted ? "is in" : "could not be placed in",
        mail.outbound().destination(),
        mail.message().content());
  }
}
