package dev.staffetta.delivery;

import dev.staffetta.delivery.DeliveryFanOut.Destination;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.inbound.malware.ScanResult;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Plans the remote and the local copies of a message, and delivers them all. A Sieve redirect
 * starts here again with its targets.
 */
public record MessageRouter(
    CrossTenantPolicy tenants,
    OutboundPlanner outbound,
    LocalPlanner local,
    MalwareGate malware,
    ArchivePlanner archive,
    DeliveryFanOut fanOut) {

  /** The recipients after loop detection, and the destinations that failed permanently. */
  record Outcome(ResolvedRecipients recipients, List<DeliveryFanOut.FailedDestination> failures) {}

  CompletionStage<Outcome> route(DeliveryProgress mail, ResolvedRecipients all) {
    if (!all.remote().isEmpty() && !outbound.queues().isAttached()) {
      throw new Refusal(
          Refusal.Code.UNAVAILABLE, "mail to other servers cannot be sent from here yet");
    }
    mail.graph().markReached(all);
    return malware
        .scan(mail, all)
        .thenCompose(
            found ->
                tenants
                    .plan(mail, all)
                    .thenCompose(
                        admitted ->
                            archive
                                .plan(mail, all, refusedToSubmitter(mail, admitted), found)
                                .thenCompose(copies -> deliver(mail, admitted, found, copies))));
  }

  private static Set<MailAddress> refusedToSubmitter(DeliveryProgress mail, CrossTenantPlan plan) {
    return mail.submitter().isEmpty() || mail.isRedirected()
        ? Set.of()
        : plan.failures().stream()
            .flatMap(failure -> failure.recipients().stream())
            .collect(Collectors.toSet());
  }

  private CompletionStage<Outcome> deliver(
      DeliveryProgress mail, CrossTenantPlan admitted, ScanResult found, List<ArchiveCopy> copies) {
    return malware
        .around(mail, admitted.recipients(), found, passed -> outbound.plan(mail, passed))
        .thenCompose(
            remote ->
                local
                    .plan(mail, remote.recipients(), admitted, this)
                    .thenApply(accounts -> concat(accounts, remote.destinations()))
                    .thenApply(destinations -> concat(destinations, admitted.failures()))
                    .thenApply(
                        destinations ->
                            mail.archiveCopies().addOnFirstSuccess(copies, destinations))
                    .thenCompose(fanOut::deliverAll)
                    .thenApply(failures -> new Outcome(remote.recipients(), failures)))
        .thenCompose(
            outcome -> {
              LocalPlanner.traceForwards(mail, outcome.recipients());
              return local
                  .replyForForwarders(mail, outcome.recipients(), this)
                  .thenApply(done -> outcome);
            });
  }

  private static List<Destination> concat(List<Destination> first, List<Destination> second) {
    List<Destination> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }
}
