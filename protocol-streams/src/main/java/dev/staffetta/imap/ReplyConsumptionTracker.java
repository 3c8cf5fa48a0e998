package dev.staffetta.imap;

import dev.staffetta.imap.session.ImapEffect.FetchOutcome;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks, by ticket, which replies the client has consumed. Mutable; used on the connection's
 * stream stage, but its futures may be used by any thread.
 */
final class ReplyConsumptionTracker {
  private final Map<Long, CompletableFuture<FetchOutcome>> replies = new HashMap<>();

  /** What becomes of a reply; whether it or the question comes first is all the same. */
  CompletableFuture<FetchOutcome> outcomeOf(long ticket) {
    return replies.computeIfAbsent(ticket, t -> new CompletableFuture<>());
  }

  /** Nobody will ask again. */
  void forget(long ticket) {
    replies.remove(ticket);
  }
}
