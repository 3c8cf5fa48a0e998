package dev.staffetta.inbound;

import dev.staffetta.model.Envelope;
import dev.staffetta.ports.InboundChecker.Arrival;
import dev.staffetta.ports.InboundChecker.Rejection;
import dev.staffetta.ports.SpooledMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** An external program that scans whole messages for spam or viruses. */
interface ContentFilter {
  /**
   * What it says of a message. Comes in bounded time; fails when there is no answer of use.
   *
   * @param envelope in which the message came
   */
  CompletionStage<FilterResult> scan(Arrival arrival, Envelope envelope, SpooledMessage message);

  /**
   * What is to be done with a message.
   *
   * @param refusal why it is not taken; empty: it is
   * @param junk why it goes to Junk, in words; empty: it does not
   * @param fields that it wants in the header: whole ones, each a line that ends with CRLF
   */
  record FilterResult(Optional<Rejection> refusal, Optional<String> junk, List<String> fields) {
    /** Of one who has nothing to say. */
    static final FilterResult NONE =
        new FilterResult(Optional.empty(), Optional.empty(), List.of());

    public FilterResult {
      fields = List.copyOf(fields);
    }
  }
}
