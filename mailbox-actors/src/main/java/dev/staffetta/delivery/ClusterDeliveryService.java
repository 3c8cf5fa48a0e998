package dev.staffetta.delivery;

import dev.staffetta.admission.AdmissionControl;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.entity.DistributionList;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.inbound.dmarcreports.DmarcReportReceiver;
import dev.staffetta.inbound.spamtraining.LazyMessageFeatures;
import dev.staffetta.inbound.spamtraining.SpamFilterService;
import dev.staffetta.limits.DomainQuotas;
import dev.staffetta.lists.Poster;
import dev.staffetta.lists.PostingGate;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailClient;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.DeliveryLog;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.relay.DsnRequest.ReportedRecipient;
import dev.staffetta.relay.DsnSender;
import dev.staffetta.relay.RelayQueues;
import dev.staffetta.sievefilter.AutomaticMessageSender;
import dev.staffetta.sievefilter.SieveFilterRunner;
import dev.staffetta.smtp.message.AuthorVerifier;
import dev.staffetta.splitdelivery.SplitDelivery;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's {@link DeliveryService}. A message goes to the INBOX of each local account once,
 * however many of the addresses resolve to it, and to the relay queues of remote domains.
 *
 * <p>A message is accepted when every copy is stored or the sender has been notified of the
 * recipients that failed. Retrying the same message keeps what was stored before and creates no
 * duplicates, because mailboxes and queues recognize the content ids.
 */
public final class ClusterDeliveryService implements DeliveryService {
  private static final Logger log = LoggerFactory.getLogger(ClusterDeliveryService.class);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final RecipientResolver recipients;
  private final SplitDelivery split;
  private final DomainQuotas quotas;
  private final AdmissionControl admission;
  private final DeliveryLog deliveryLog;
  private final RelayHostSelector relayHosts;
  private final ScriptOutbox.Services outboxes;
  private final ForwardingGuard guard;
  private final ForwardingQuota forwardingQuota;
  private final EditedVersionGuard editedVersions;
  private final LocalDelivery localDelivery;
  private final SpamFilterService spamFilter;
  private final DeliveryFanOut fanOut;
  private final Materializer materializer;
  private final Clock clock;
  private final SrsRewriter srs;
  private final DeliveringDsnSender reports;
  private final SenderNotifier notifier;
  private final SieveDelivery sieveDelivery;
  private final ListCopies listCopies;

  /** Set once, when the queues are there. */
  private volatile Optional<RelayQueues> queues = Optional.empty();

  /**
   * @param accounts count the recipients of Sieve redirects
   * @param incomingReports extracts reports from inbound mail
   * @param fanOut how a message is brought to all its mailboxes and queues
   * @param rules of accounts that have some
   * @param answers creates the sender of vacation replies, which delivers through this service
   * @param forwarding key of rewritten senders; empty: none is
   * @param meters where is told how long it takes
   */
  public ClusterDeliveryService(
      RecipientResolver recipients,
      SplitDelivery split,
      Directory directory,
      DomainQuotas quotas,
      AdmissionControl admission,
      DomainSettingsStore domainSettings,
      DeliveryLog deliveryLog,
      Accounts accounts,
      Mailboxes mailboxes,
      Folders folders,
      SpamFilterService spamFilter,
      DmarcReportReceiver incomingReports,
      Materializer materializer,
      Clock clock,
      DeliveryFanOut fanOut,
      SieveFilterRunner rules,
      Function<DeliveryService, AutomaticMessageSender> answers,
      ListCopies listCopies,
      String forwarding,
      DeliveringDsnSender.Settings reports,
      MeterRegistry meters) {
    this.recipients = recipients;
    this.split = split;
    this.listCopies = listCopies;
    this.quotas = quotas;
    this.admission = admission;
    this.deliveryLog = deliveryLog;
    this.relayHosts = new RelayHostSelector(domainSettings);
    this.outboxes =
        new ScriptOutbox.Services(split, accounts, listCopies, this::bring, rules.appliesToAll());
    this.guard = new ForwardingGuard(recipients);
    this.forwardingQuota = new ForwardingQuota(quotas, domainSettings, () -> queues.orElseThrow());
    this.editedVersions = new EditedVersionGuard(quotas);
    this.localDelivery =
        new LocalDelivery(mailboxes, quotas, folders, spamFilter, incomingReports, meters);
    this.spamFilter = spamFilter;
    this.fanOut = fanOut;
    this.materializer = materializer;
    this.clock = clock;
    this.srs = new SrsRewriter(forwarding);
    this.reports = new DeliveringDsnSender(this, directory, reports, materializer, clock);
    this.notifier = new SenderNotifier(this.reports, fanOut);
    this.sieveDelivery =
        new SieveDelivery(
            rules,
            answers.apply(this),
            new AuthorVerifier(directory, this),
            localDelivery,
            spamFilter,
            new SieveFolderResolver(folders, rules.mailboxes(), localDelivery, quotas),
            fanOut,
            materializer);
  }

  /** Sends mail for other domains through these queues from now on. */
  public void relayThrough(RelayQueues relay) {
    queues = Optional.of(relay);
  }

  /** Reports go the way of all mail. */
  public DsnSender reports() {
    return reports;
  }

  @Override
  public boolean isRelaying() {
    return queues.isPresent();
  }

  @Override
  public CompletionStage<RecipientStatus> find(MailAddress recipient) {
    return lookUp(recipient, CompletableFuture::completedStage);
  }

  @Override
  public CompletionStage<RecipientStatus> find(
      MailAddress recipient, Optional<MailAddress> sender, Optional<AccountId> account) {
    return lookUp(recipient, new PostingGate(recipients, Poster.claimed(sender, account))::apply)
        .thenCompose(status -> unlessBacklogged(recipient, status));
  }

  /** Refusing now spares the transfer of a message that would wait too long. */
  private CompletionStage<RecipientStatus> unlessBacklogged(
      MailAddress recipient, RecipientStatus status) {
    if (status != RecipientStatus.LOCAL || !admission.hasWaitingWrites()) {
      return CompletableFuture.completedStage(status);
    }
    return recipients
        .destinations(List.of(recipient))
        .thenApply(
            all -> {
              admission.requireNoBacklog(all.accounts().keySet());
              return status;
            });
  }

  private CompletionStage<RecipientStatus> lookUp(
      MailAddress recipient, Function<AddressResolution, CompletionStage<AddressResolution>> gate) {
    Optional<MailAddress> sender = srs.original(recipient, clock.instant());
    if (sender.isPresent()) {
      return statusOfTargets(sender.get(), gate)
          .thenApply(
              status ->
                  status == RecipientStatus.UNKNOWN
                          || status == RecipientStatus.RESTRICTED
                          || status == RecipientStatus.FULL
                      ? status
                      : RecipientStatus.RETURN);
    }
    return recipients
        .resolve(recipient)
        .thenCompose(
            resolution ->
                split
                    .verify(recipient, resolution)
                    .thenCompose(
                        onOldServer ->
                            onOldServer
                                .map(CompletableFuture::completedStage)
                                .orElseGet(() -> statusOf(recipient, resolution, gate))));
  }

  private CompletionStage<RecipientStatus> statusOf(
      MailAddress recipient,
      AddressResolution resolution,
      Function<AddressResolution, CompletionStage<AddressResolution>> gate) {
    if (resolution instanceof AddressResolution.NoSuchDomain) {
      return CompletableFuture.completedStage(RecipientStatus.REMOTE);
    }
    if (resolution.defersMail()) {
      return CompletableFuture.completedStage(RecipientStatus.SUSPENDED);
    }
    if (resolution instanceof AddressResolution.Account found) {
      return localIfRoom(found.account());
    }
    if (resolution instanceof AddressResolution.Forwarded forwarded && forwarded.keepsCopy()) {
      return localIfRoom(forwarded.account())
          .thenCompose(
              status ->
                  status == RecipientStatus.LOCAL
                      ? localIfRoomToForward(recipient, gate)
                      : CompletableFuture.completedStage(status));
    }
    return resolution instanceof AddressResolution.Unknown
        ? CompletableFuture.completedStage(RecipientStatus.UNKNOWN)
        : statusOfTargets(recipient, gate);
  }

  /** The targets of an alias or forward may have been removed. */
  private CompletionStage<RecipientStatus> statusOfTargets(
      MailAddress address, Function<AddressResolution, CompletionStage<AddressResolution>> gate) {
    return split
        .destinations(List.of(address), gate)
        .thenCompose(
            all -> {
              if (all.isEmpty()) {
                return CompletableFuture.completedStage(
                    all.lists().refused().isEmpty()
                        ? RecipientStatus.UNKNOWN
                        : RecipientStatus.RESTRICTED);
              }
              if (all.defersMail()) {
                return CompletableFuture.completedStage(RecipientStatus.SUSPENDED);
              }
              // One full account must not block mail to the other targets.
              if (!all.remote().isEmpty()) {
                return localIfRoomToForward(address, all);
              }
              return all.accounts().size() == 1
                  ? localIfRoom(all.accounts().keySet().iterator().next())
                  : localIfRoomInDomain(all.accounts().keySet());
            });
  }

  /** An account's targets are looked up only if its domain is full; they may all be local. */
  private CompletionStage<RecipientStatus> localIfRoomToForward(
      MailAddress account, Function<AddressResolution, CompletionStage<AddressResolution>> gate) {
    return forwardingQuota
        .hasRoom(account)
        .thenCompose(
            hasRoom ->
                hasRoom
                    ? CompletableFuture.completedStage(RecipientStatus.LOCAL)
                    : split
                        .destinations(List.of(account), gate)
                        .thenCompose(all -> localIfRoomToForward(account, all)));
  }

  private CompletionStage<RecipientStatus> localIfRoomToForward(
      MailAddress address, ResolvedRecipients all) {
    return forwardingQuota
        .admits(address, all)
        .thenApply(hasRoom -> hasRoom ? RecipientStatus.LOCAL : RecipientStatus.FULL);
  }

  /** An alias of several accounts must not be a way around their domain's storage limit. */
  private CompletionStage<RecipientStatus> localIfRoomInDomain(Set<AccountId> accounts) {
    List<String> domains = accounts.stream().map(AccountId::domain).distinct().limit(2).toList();
    return domains.size() > 1
        ? CompletableFuture.completedStage(RecipientStatus.LOCAL)
        : quotas
            .hasRoomInDomain(domains.get(0), 1)
            .thenApply(hasRoom -> hasRoom ? RecipientStatus.LOCAL : RecipientStatus.FULL);
  }

  private CompletionStage<RecipientStatus> localIfRoom(AccountId account) {
    return quotas
        .hasRoom(account, 1)
        .thenApply(hasRoom -> hasRoom ? RecipientStatus.LOCAL : RecipientStatus.FULL);
  }

  @Override
  public DeliveryLog log() {
    return deliveryLog;
  }

  @Override
  public CompletionStage<Void> deliver(Envelope envelope, SpooledMessage message) {
    return deliver(envelope, message, MailClient.NONE);
  }

  @Override
  public CompletionStage<Void> deliver(
      Envelope envelope, SpooledMessage message, MailClient client) {
    boolean isAutomatic = envelope.reversePath().isEmpty() && client.equals(MailClient.NONE);
    return deliver(
        envelope,
        message,
        client,
        isAutomatic
            ? DeliveryBudget.MAX_ADDRESSES_OF_AUTOMATIC_MESSAGE
            : DeliveryBudget.MAX_ADDRESSES,
        UnaryOperator.identity());
  }

  /**
   * Delivers a DSN, which Sieve scripts may send on to at most {@code budget} addresses.
   *
   * @param isForwarded false: an account that forwards its mail keeps it instead
   */
  CompletionStage<Void> deliverReport(
      Envelope envelope, SpooledMessage report, int budget, boolean isForwarded) {
    return deliver(
        envelope,
        report,
        MailClient.NONE,
        Math.min(budget, DeliveryBudget.MAX_ADDRESSES_OF_AUTOMATIC_MESSAGE),
        found ->
            !isForwarded && found instanceof AddressResolution.Forwarded forwarded
                ? new AddressResolution.Account(forwarded.account(), forwarded.hasRules())
                : found);
  }

  /** Whether an address expands to at most {@code maxAddresses} alias and forwarding targets. */
  CompletionStage<Boolean> expandsWithin(MailAddress address, int maxAddresses) {
    DeliveryBudget budget = new DeliveryBudget(maxAddresses);
    return split
        .destinations(
            List.of(srs.original(address, clock.instant()).orElse(address)),
            found -> CompletableFuture.completedStage(budget.chargeTargets(List.of(), found)))
        .handle(
            (all, failure) -> {
              if (failure != null && Refusal.of(failure).code() != Refusal.Code.LOOP) {
                throw Refusal.of(failure);
              }
              return failure == null;
            });
  }

  private CompletionStage<Void> deliver(
      Envelope envelope,
      SpooledMessage message,
      MailClient client,
      int budget,
      UnaryOperator<AddressResolution> replacement) {
    RecipientTrace.MessageTrace trace =
        new RecipientTrace.MessageTrace(deliveryLog, client, envelope, message);
    Instant now = clock.instant();
    PostingGate gate = new PostingGate(recipients, Poster.of(envelope, message));
    return destinations(envelope, replacement.andThen(gate::apply), now)
        .thenCompose(
            all -> {
              if (all.isEmpty()) {
                throw all.lists().refused().isEmpty()
                    ? new Refusal(
                        Refusal.Code.UNAVAILABLE, "none of the recipients exists any more")
                    : PostingGate.refusal();
              }
              return bring(DeliveryProgress.start(trace, gate, budget, now), all, () -> DONE);
            })
        .thenRun(
            () ->
                envelope
                    .options()
                    .submitter()
                    .ifPresent(
                        owner ->
                            spamFilter
                                .contacts()
                                .recordSent(
                                    owner, envelope.recipients(), message.summary().envelope())));
  }

  /**
   * Places a message here and queues it for other servers.
   *
   * @param limit is asked before anything is queued, and may refuse
   */
  private CompletionStage<Void> bring(
      DeliveryProgress mail, ResolvedRecipients all, Supplier<CompletionStage<Void>> limit) {
    if (!all.remote().isEmpty() && queues.isEmpty()) {
      throw new Refusal(
          Refusal.Code.UNAVAILABLE, "mail to other servers cannot be sent from here yet");
    }
    mail.graph().markReached(all);
    if (all.remote().isEmpty()) {
      return places(mail, all, List.of()).thenCompose(places -> place(mail, all, places));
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
  private CompletionStage<Void> keepHere(DeliveryProgress mail, ResolvedRecipients all) {
    log.info("{} fails DMARC for a local domain and is not forwarded", mail.message().content());
    ResolvedRecipients kept = all.withoutLoops(recipient -> true);
    return places(mail, kept, List.of())
        .thenCompose(
            places -> {
              if (!kept.remote().isEmpty()) {
                places.add(
                    new DeliveryFanOut.Destination(
                        kept.remote().values().stream().distinct().toList(),
                        () -> CompletableFuture.failedStage(ForwardingGuard.refusal())));
              }
              return place(mail, kept, places);
            });
  }

  private CompletionStage<Void> forward(DeliveryProgress mail, ResolvedRecipients all) {
    return RelayHeaderInfo.of(mail.message(), materializer)
        .thenCompose(
            start -> {
              // Otherwise each copy that returns to an alias would leave again through its other
              // members.
              ResolvedRecipients open =
                  all.withoutLoops(recipient -> mail.graph().hasReturned(recipient, start));
              mail.graph().markQueued(open.remote().keySet(), mail.path().redirector());
              return split
                  .among(open.remote().keySet())
                  .thenCompose(
                      forOldServers ->
                          outboundCopy(mail, start)
                              .thenCompose(posted -> relayed(mail, open, forOldServers, posted)))
                  .thenCompose(onward -> places(mail, open, onward))
                  .thenCompose(places -> place(mail, open, places));
            });
  }

  private CompletionStage<OutboundCopy> outboundCopy(DeliveryProgress mail, RelayHeaderInfo start) {
    OutboundCopy copy = OutboundCopy.of(mail.envelope(), mail.outboundMessage(), start);
    return mail.path()
        .edit()
        .map(edit -> listCopies.edited(edit, copy))
        .orElseGet(() -> CompletableFuture.completedStage(copy));
  }

  /** The remote members of each list get that list's copy. */
  private CompletionStage<List<RelayedMessage>> relayed(
      DeliveryProgress mail,
      ResolvedRecipients all,
      Set<MailAddress> forOldServers,
      OutboundCopy posted) {
    List<RelayedMessage> relayed = new ArrayList<>();
    CompletionStage<Void> done = DONE;
    for (Optional<DistributionList> list :
        all.remote().keySet().stream().map(all.lists()::to).distinct().toList()) {
      done =
          done.thenCompose(
                  before ->
                      list.map(via -> listCopies.outbound(via, posted))
                          .orElseGet(() -> CompletableFuture.completedStage(posted)))
              .thenAccept(
                  copy ->
                      relayed.addAll(
                          RelayedMessage.of(
                              copy,
                              all.withRemote(target -> all.lists().to(target).equals(list)),
                              forOldServers,
                              DeliveryBudget.ofEachReport(mail.graph().queuedRecipients()),
                              srs,
                              mail.now())));
    }
    return done.thenApply(last -> relayed);
  }

  private CompletionStage<Void> place(
      DeliveryProgress mail, ResolvedRecipients all, List<DeliveryFanOut.Destination> places) {
    Envelope envelope = mail.envelope();
    SpooledMessage message = mail.message();
    Instant now = mail.now();
    return fanOut
        .deliverAll(places)
        .thenCompose(
            refused -> {
              if (mail.isRedirected()) {
                // A redirect that fails is the concern of the script's owner, not of the sender.
                return refused.isEmpty()
                    ? DONE
                    : CompletableFuture.<Void>failedStage(refused.get(0).refusal());
              }
              for (DeliveryFanOut.FailedDestination one : refused) {
                one.destination()
                    .recipients()
                    .forEach(
                        recipient ->
                            mail.trace()
                                .of(recipient, Optional.empty())
                                .record(DeliveryEvent.Outcome.FAILED, one.refusal().getMessage()));
              }
              for (MailAddress recipient : all.paths().incomplete()) {
                mail.trace()
                    .of(recipient, Optional.empty())
                    .record(DeliveryEvent.Outcome.FAILED, SenderNotifier.INCOMPLETE.text());
              }
              List<ReportedRecipient> failed = SenderNotifier.failed(all, refused, now);
              failed.addAll(refusedByLists(mail, all));
              return notifier
                  .reportFailures(envelope, all, failed, message, now)
                  .thenCompose(told -> notifier.reportSuccess(envelope, all, failed, message, now));
            });
  }

  /** Records the recipients that a list refused, and returns those that the sender is told of. */
  private static List<ReportedRecipient> refusedByLists(
      DeliveryProgress mail, ResolvedRecipients all) {
    Set<MailAddress> refused = all.lists().refused();
    refused.forEach(
        recipient ->
            mail.trace()
                .of(recipient, Optional.empty())
                .record(DeliveryEvent.Outcome.FAILED, PostingGate.refusal().getMessage()));
    return mail.gate().mayBounceTo(mail.envelope().reversePath())
        ? SenderNotifier.refused(refused, PostingGate.refusal(), mail.now())
        : List.of();
  }

  /**
   * Expands the recipients of an envelope. An SRS address resolves to the original sender, even in
   * a domain with a catch-all. It accepts only bounces: every recipient of the forwarded message
   * knows it, and could otherwise use it to relay mail.
   */
  private CompletionStage<ResolvedRecipients> destinations(
      Envelope envelope,
      Function<AddressResolution, CompletionStage<AddressResolution>> gate,
      Instant now) {
    List<MailAddress> addresses = envelope.recipients();
    Optional<MailAddress> sender =
        addresses.stream().flatMap(address -> srs.original(address, now).stream()).findAny();
    if (sender.isEmpty()) {
      return split.destinations(addresses, gate);
    }
    if (envelope.reversePath().isPresent() || addresses.size() > 1) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.NOPERM,
              "the sender of a forwarded mail gets reports only, each by itself"));
    }
    return split
        .destinations(List.of(sender.get()), gate)
        .thenApply(all -> all.withOrigin(addresses.get(0)));
  }

  /** Where it goes: the INBOXes of accounts here, and the queues of other domains. */
  private CompletionStage<List<DeliveryFanOut.Destination>> places(
      DeliveryProgress mail, ResolvedRecipients all, List<RelayedMessage> onward) {
    Map<DistributionList, DeliveryProgress> copies = new HashMap<>();
    CompletionStage<Void> done = DONE;
    for (DistributionList list :
        all.accounts().keySet().stream()
            .flatMap(account -> all.lists().to(account).stream())
            .distinct()
            .toList()) {
      done =
          done.thenCompose(before -> listCopies.local(list, mail.message()))
              .thenAccept(copy -> copies.put(list, mail.with(copy)));
    }
    return done.thenApply(last -> places(mail, all, onward, copies));
  }

  private List<DeliveryFanOut.Destination> places(
      DeliveryProgress mail,
      ResolvedRecipients all,
      List<RelayedMessage> onward,
      Map<DistributionList, DeliveryProgress> copies) {
    List<DeliveryFanOut.Destination> places = new ArrayList<>();
    LazyMessageFeatures features = spamFilter.featuresOf(mail.message());
    all.accounts()
        .forEach(
            (account, recipient) ->
                places.add(
                    new DeliveryFanOut.Destination(
                        List.of(recipient),
                        way(
                            all.lists().to(account).map(copies::get).orElse(mail),
                            all,
                            account,
                            recipient,
                            features))));
    for (RelayedMessage copy : onward) {
      places.add(
          new DeliveryFanOut.Destination(
              copy.outbound().recipients().stream().map(all.remote()::get).distinct().toList(),
              () ->
                  enqueue(mail, all, copy)
                      .thenRun(() -> traceQueued(mail, all, copy))
                      .whenComplete(
                          (accepted, failure) ->
                              logQueueResult(copy, mail.message(), failure == null))));
    }
    return places;
  }

  private CompletionStage<Void> enqueue(
      DeliveryProgress mail, ResolvedRecipients all, RelayedMessage copy) {
    // Anybody can put a rewritten sender's local part before any domain.
    boolean isReturnedBounce =
        copy.forwarder().flatMap(address -> srs.original(address, mail.now())).isPresent();
    Supplier<CompletionStage<Void>> accept =
        () ->
            (isReturnedBounce
                    ? CompletableFuture.completedStage(copy.outbound())
                    : relayHosts.route(copy))
                .thenCompose(
                    outbound ->
                        queues.orElseThrow().accept(outbound, copy.message(), copy.sender(all)));
    return forwardingQuota.around(mail, all, copy, accept);
  }

  private static void traceQueued(
      DeliveryProgress mail, ResolvedRecipients all, RelayedMessage copy) {
    for (MailAddress target : copy.outbound().recipients()) {
      MailAddress recipient = all.remote().get(target);
      RecipientTrace trace = mail.trace().of(recipient, forwarderOf(target, recipient, all));
      if (copy.forwarder().isPresent()) {
        trace.record(DeliveryEvent.Outcome.FORWARDED, "to " + target);
      } else {
        trace.record(DeliveryEvent.Outcome.QUEUED, "");
      }
    }
  }

  /** Only the domain whose alias names a target may see it in the trace. */
  private static Optional<AccountId> forwarderOf(
      MailAddress target, MailAddress recipient, ResolvedRecipients all) {
    Optional<AccountId> account = Optional.ofNullable(all.forwarders().get(target));
    String domain = account.map(AccountId::domain).orElse(recipient.domain());
    return Optional.ofNullable(all.paths().namedBy().get(target))
        .filter(alias -> !alias.domain().equals(domain))
        .map(alias -> new AccountId(alias.toString()))
        .or(() -> account);
  }

  /**
   * An account gets each version of a message once, however many paths lead to it. The sender's own
   * recipients are registered before any script runs, so their envelope is the one that counts.
   */
  private Supplier<CompletionStage<Void>> way(
      DeliveryProgress mail,
      ResolvedRecipients all,
      AccountId account,
      MailAddress recipient,
      LazyMessageFeatures features) {
    Supplier<CompletionStage<Void>> unfiltered = unfiltered(mail, account, recipient, features);
    List<Object> loopKey = List.of("loop", account);
    if (mail.path().passed().contains(account)) {
      return mail.budget().once(loopKey, unfiltered);
    }
    List<Object> key = List.of("delivery", account, mail.message().content());
    boolean hasFilters = all.ruled().contains(account);
    if (!hasFilters && !sieveDelivery.runner().appliesToAll()) {
      return mail.budget().once(key, editedVersions.around(mail, account, false, unfiltered));
    }
    FilteredDeliveryTask task =
        sieveDelivery.newTask(arrival(mail, all, account, recipient, features));
    Supplier<CompletionStage<Void>> filtered =
        mail.budget().once(key, editedVersions.around(mail, account, hasFilters, task::execute));
    // Which redirect closes a cycle depends on timing; every recipient of the sender on it keeps a
    // copy.
    return mail.isRedirected()
        ? filtered
        : () ->
            filtered
                .get()
                .thenCompose(
                    done ->
                        mail.graph().isOnCycle(account)
                            ? mail.budget().once(loopKey, unfiltered).get()
                            : DONE);
  }

  private Supplier<CompletionStage<Void>> unfiltered(
      DeliveryProgress mail,
      AccountId account,
      MailAddress recipient,
      LazyMessageFeatures features) {
    RecipientTrace trace = mail.trace().of(recipient, Optional.of(account));
    if (mail.envelope().isJunkFor(recipient)) {
      return () ->
          localDelivery
              .deliverToJunk(account, mail.message(), Set.of(), mail.now())
              .thenAccept(folder -> trace.delivered(folder, LocalDelivery.BY_INBOUND_CHECKS));
    }
    Supplier<CompletionStage<Void>> toInbox =
        () ->
            localDelivery
                .deliverTo(MailboxId.inboxOf(account), mail.message(), Set.of(), mail.now())
                .thenRun(() -> trace.delivered(LocalDelivery.INBOX, ""));
    return SanitizedEnvelope.isInbound(mail.envelope().options())
        ? localDelivery.spamFilteredDelivery(
            account, mail.message(), features, toInbox, trace, mail.now())
        : toInbox;
  }

  private SieveDelivery.Arrival arrival(
      DeliveryProgress mail,
      ResolvedRecipients all,
      AccountId account,
      MailAddress recipient,
      LazyMessageFeatures features) {
    return new SieveDelivery.Arrival(
        account,
        all.ruled().contains(account),
        all.suspended().containsKey(account),
        mail.envelope(),
        recipient,
        all.expanded().contains(recipient),
        mail.message(),
        features,
        mail.now(),
        mail.trace().of(recipient, Optional.of(account)),
        mail.path().edit().isPresent(),
        new ScriptOutbox(outboxes, mail, all, account, recipient));
  }

  private static void logQueueResult(
      RelayedMessage mail, SpooledMessage message, boolean isAccepted) {
    log.info(
        "{} {} the queue for {} as {}",
        message.content(),
        isAccepted ? "is in" : "could not be placed in",
        mail.outbound().destination(),
        mail.message().content());
  }
}
