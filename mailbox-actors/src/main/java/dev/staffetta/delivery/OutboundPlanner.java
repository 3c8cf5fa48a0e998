package dev.staffetta.delivery;

import dev.staffetta.delivery.DeliveryFanOut.Destination;
import dev.staffetta.domain.entity.DistributionList;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.model.MailAddress;
import dev.staffetta.splitdelivery.SplitDelivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which copies of a message go to other servers, after the forgery and loop checks. */
public record OutboundPlanner(
    ForwardingGuard guard,
    SplitDelivery split,
    ListCopies listCopies,
    SrsRewriter srs,
    QueueSubmitter queues,
    Materializer materializer) {
  private static final Logger log = LoggerFactory.getLogger(OutboundPlanner.class);
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);
  static final Supplier<CompletionStage<Void>> NO_LIMIT = () -> DONE;

  /**
   * The remote destinations of a message.
   *
   * @param recipients now includes the accounts that keep the message instead of forwarding it
   */
  record Plan(ResolvedRecipients recipients, List<Destination> destinations) {}

  CompletionStage<Plan> plan(
      DeliveryProgress mail, ResolvedRecipients all, Supplier<CompletionStage<Void>> sendingLimit) {
    if (all.remote().isEmpty()) {
      return CompletableFuture.completedStage(new Plan(all, List.of()));
    }
    return guard
        .isForgery(mail.envelope(), all)
        .thenCompose(
            isForgery ->
                isForgery
                    ? CompletableFuture.completedStage(withoutForwarding(mail, all))
                    : sendingLimit
                        .get()
                        .thenCompose(allowed -> RelayHeaderInfo.of(mail.message(), materializer))
                        .thenCompose(header -> planCopies(mail, all, header)));
  }

  /** A forwarding account keeps the message; the remote targets of an alias fail. */
  private static Plan withoutForwarding(DeliveryProgress mail, ResolvedRecipients all) {
    log.info("{} fails DMARC for a local domain and is not forwarded", mail.message().content());
    ResolvedRecipients kept = all.withoutLoops(recipient -> true);
    Destination refused =
        new Destination(
            kept.remote().values().stream().distinct().toList(),
            () -> CompletableFuture.failedStage(ForwardingGuard.refusal()));
    return new Plan(kept, kept.remote().isEmpty() ? List.of() : List.of(refused));
  }

  private CompletionStage<Plan> planCopies(
      DeliveryProgress mail, ResolvedRecipients all, RelayHeaderInfo header) {
    // Otherwise each copy that returns to an alias would leave again through its other members.
    ResolvedRecipients loopFree =
        all.withoutLoops(recipient -> mail.graph().hasReturned(recipient, header));
    mail.graph().markQueued(loopFree.remote().keySet(), mail.path().redirector());
    return split
        .among(loopFree.remote().keySet())
        .thenCompose(
            forOldServers ->
                outboundCopy(mail, header)
                    .thenCompose(posted -> copiesByRoute(mail, loopFree, forOldServers, posted)))
        .thenApply(copies -> copies.stream().map(copy -> queues.destination(mail, loopFree, copy)))
        .thenApply(destinations -> new Plan(loopFree, destinations.toList()));
  }

  private CompletionStage<OutboundCopy> outboundCopy(
      DeliveryProgress mail, RelayHeaderInfo header) {
    OutboundCopy copy = OutboundCopy.of(mail.envelope(), mail.outboundMessage(), header);
    return mail.path()
        .edit()
        .map(edit -> listCopies.edited(edit, copy))
        .orElseGet(() -> CompletableFuture.completedStage(copy));
  }

  /** The remote members of each list get that list's copy. */
  private CompletionStage<List<RelayedMessage>> copiesByRoute(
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
}
