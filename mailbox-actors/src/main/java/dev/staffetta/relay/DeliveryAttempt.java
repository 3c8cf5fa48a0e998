package dev.staffetta.relay;

import dev.staffetta.model.MailAddress;
import dev.staffetta.smtp.client.RecipientOutcome;
import dev.staffetta.smtp.client.RecipientOutcome.Result;
import dev.staffetta.smtp.client.RecipientOutcome.Scope;
import dev.staffetta.smtp.client.RemoteReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One attempt to deliver a queue item: to one server, or to several if the earlier ones were
 * unhealthy.
 *
 * @param tries at least one, in their order
 * @param readAtNanos when the last answer was read, by {@link System#nanoTime}
 */
record DeliveryAttempt(QueueItem item, List<ServerResult> tries, long readAtNanos) {
  DeliveryAttempt {
    tries = List.copyOf(tries);
  }

  /**
   * What one server made of it.
   *
   * @param host empty text: it came to none
   * @param tls protocol and cipher suite; empty text: plain text
   * @param outcomes of those recipients that no server before had decided
   */
  record ServerResult(String host, String tls, List<RecipientOutcome> outcomes) {
    ServerResult {
      outcomes = List.copyOf(outcomes);
    }

    /** One that there was no way to. */
    static ServerResult notReached(String host, List<MailAddress> recipients, RemoteReply why) {
      return new ServerResult(
          host,
          "",
          recipients.stream()
              .map(r -> new RecipientOutcome(r, Result.TEMPORARY, why, Scope.NOT_BEGUN, false))
              .toList());
    }

    boolean hasDelivered() {
      return outcomes.stream().anyMatch(o -> o.result() == Result.DELIVERED);
    }

    /** Whether the server knows nothing of it, since the connection had ended before. */
    boolean isUntouched() {
      return !outcomes.isEmpty() && outcomes.stream().allMatch(o -> o.scope() == Scope.NOT_BEGUN);
    }

    boolean isConnectionAtFault() {
      return outcomes.stream()
          .anyMatch(o -> o.scope().isConnectionFailure() && o.result() != Result.DELIVERED);
    }

    /** Whether it may be that too much came at a time. */
    boolean isPossiblyOverloaded() {
      return isConnectionAtFault()
          || outcomes.stream()
              .anyMatch(o -> o.reply().code() == 421 || o.reply().status().startsWith("4.7."));
    }

    /** Recipients for whom another server of the domain may take the message at once. */
    List<MailAddress> recipientsForOtherServers() {
      return outcomes.stream()
          .filter(RecipientOutcome::isServerSpecific)
          .map(RecipientOutcome::recipient)
          .toList();
    }

    /** Whether the next message would fare no better, whoever it is for. */
    boolean isUnhealthy() {
      return !hasDelivered()
          && outcomes.stream().anyMatch(o -> o.isServerSpecific() && o.scope() != Scope.RECIPIENT);
    }

    /**
     * Whether it did not take the message for somebody, and not for the number of recipients or for
     * want of the message.
     */
    private boolean hasPutOff() {
      return !host.isEmpty()
          && outcomes.stream()
              .filter(o -> o.result() == Result.TEMPORARY)
              .filter(o -> o.reply().code() != 0 || o.scope().isConnectionFailure())
              .anyMatch(o -> !(o.isTooManyRecipients() && hasDelivered()));
    }
  }

  /** What was decided for a recipient, and where. */
  record RecipientResult(ServerResult at, RecipientOutcome outcome) {}

  /** By recipient: what the last server said that was asked for him. */
  Map<MailAddress, RecipientResult> resultsByRecipient() {
    Map<MailAddress, RecipientResult> decided = new LinkedHashMap<>();
    for (ServerResult at : tries) {
      at.outcomes()
          .forEach(outcome -> decided.put(outcome.recipient(), new RecipientResult(at, outcome)));
    }
    return decided;
  }

  /** One a recipient. */
  List<RecipientOutcome> outcomes() {
    return resultsByRecipient().values().stream().map(RecipientResult::outcome).toList();
  }

  /** Whether the last connection was lost, or did not come about. */
  boolean isConnectionAtFault() {
    return tries.get(tries.size() - 1).isConnectionAtFault();
  }

  boolean hasDelivered() {
    return tries.stream().anyMatch(ServerResult::hasDelivered);
  }

  /**
   * Whether a server took it for some recipients, and the others are for the next transaction, not
   * for later: it has only had enough of them for once (RFC 5321 4.5.3.1.10), or is ill itself.
   */
  boolean needsAnotherTransaction() {
    return hasDelivered()
        && outcomes().stream()
            .filter(o -> o.result() == Result.TEMPORARY)
            .allMatch(o -> o.isTooManyRecipients() || o.isServerSpecific());
  }

  /** The servers that have put the item off, with those of this attempt. */
  List<String> deferringServers() {
    List<String> servers = new ArrayList<>(item.putOffBy());
    for (ServerResult at : tries) {
      if (at.hasPutOff()) {
        servers.remove(at.host());
        servers.add(at.host());
      }
    }
    return servers;
  }
}
