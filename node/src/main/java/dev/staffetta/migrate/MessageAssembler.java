package dev.staffetta.migrate;

import dev.staffetta.model.MessageOriginal;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.MailboxImports.Incoming;
import dev.staffetta.ports.Spool;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes the frames of one request to the spool, message by message. Thread-safe. */
public final class MessageAssembler {
  /** The largest message that can be imported. */
  public static final long MAX_MESSAGE_BYTES = 1L << 30;

  private record Open(MessageOriginal original, Spool.Writer writer) {}

  private static final CompletionStage<List<Incoming>> NOTHING =
      CompletableFuture.completedStage(List.of());

  private final Spool spool;
  private Optional<Open> open = Optional.empty();

  /** The last complete message, which a failing stream may drop before anybody takes it. */
  private Optional<Spool.Writer> finished = Optional.empty();

  private boolean isClosed;

  MessageAssembler(Spool spool) {
    this.spool = spool;
  }

  /** The message that the frame completes, if any. The next call waits for the answer. */
  synchronized CompletionStage<List<Incoming>> offer(Frame frame) {
    if (isClosed || open.isPresent() == (frame.type() == Frame.Type.MESSAGE)) {
      throw outOfOrder(frame);
    }
    if (open.isEmpty()) {
      open = Optional.of(new Open(frame.value(MessageInfo.class).toOriginal(), spool.openMail()));
      return NOTHING;
    }
    Open message = open.get();
    switch (frame.type()) {
      case DATA -> {
        if (message.writer().size() + frame.payload().size() > MAX_MESSAGE_BYTES) {
          throw new Refusal(Refusal.Code.TOOBIG, "a message is larger than 1 GiB");
        }
        return message.writer().append(frame.payload()).thenApply(taken -> List.of());
      }
      case END -> {
        if (message.writer().size() == 0) {
          throw new IllegalArgumentException("bad request: a message is empty");
        }
        open = Optional.empty();
        finished = Optional.of(message.writer());
        return message
            .writer()
            .finish()
            .thenApply(whole -> List.of(new Incoming(message.original(), whole)));
      }
      case ABORT -> {
        open = Optional.empty();
        message.writer().discard();
        return NOTHING;
      }
      default -> throw outOfOrder(frame);
    }
  }

  /** Frees what the request has left in the spool. */
  synchronized void close() {
    isClosed = true;
    open.ifPresent(message -> message.writer().discard());
    finished.ifPresent(Spool.Writer::discard);
  }

  private static IllegalArgumentException outOfOrder(Frame frame) {
    return new IllegalArgumentException("bad request: unexpected frame " + frame.type());
  }
}
