package dev.staffetta.imap;

import dev.staffetta.imap.acl.SelectionGuard;
import dev.staffetta.imap.fetch.FetchRenderer;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.session.ImapEffect.FetchOutcome;
import dev.staffetta.model.Refusal;
import dev.staffetta.wire.SessionOutput;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Converts replies into the output that the connection sends. */
final class ImapReplyRenderer {
  /** Lines are sent together up to about so many octets. */
  private static final int LINE_BATCH_BYTES = 16 * 1024;

  private final FetchRenderer fetches;
  private final ReplyConsumptionTracker taken;
  private final SelectionGuard guard;

  ImapReplyRenderer(FetchRenderer fetches, ReplyConsumptionTracker taken, SelectionGuard guard) {
    this.fetches = fetches;
    this.taken = taken;
    this.guard = guard;
  }

  SessionOutput render(ImapReply reply) {
    if (reply instanceof ImapReply.Text text) {
      return new SessionOutput.Bytes(text.bytes());
    }
    if (reply instanceof ImapReply.Lines lines) {
      return new SessionOutput.Streamed(
          Source.fromIterator(() -> gathered(lines.lines().iterator())));
    }
    if (reply instanceof ImapReply.FetchResponses fetched) {
      return new SessionOutput.Streamed(fetched(fetched));
    }
    if (reply instanceof ImapReply.SetFramingMode mode) {
      return new SessionOutput.SetMode(mode.mode());
    }
    if (reply instanceof ImapReply.Compress compress) {
      return new SessionOutput.Compress(compress.isOn());
    }
    return reply instanceof ImapReply.StartTls
        ? new SessionOutput.StartTls()
        : new SessionOutput.Close();
  }

  /**
   * The responses to a FETCH. When they fail before their first byte, the client can be told so;
   * afterwards it counts on the length of a literal, and only the end of the connection is the
   * truth.
   */
  private Source<ByteString, NotUsed> fetched(ImapReply.FetchResponses fetched) {
    CompletableFuture<FetchOutcome> outcome = taken.outcomeOf(fetched.ticket());
    Queue<Integer> missing = new ConcurrentLinkedQueue<>();
    AtomicBoolean isBegun = new AtomicBoolean();
    AtomicBoolean isBroken = new AtomicBoolean();
    AtomicBoolean isUndecodable = new AtomicBoolean();
    return fetches
        .responses(fetched.request(), missing::add, number -> isUndecodable.set(true))
        .map(
            bytes -> {
              if (guard.isReadingBlocked()) {
                throw new Refusal(Refusal.Code.NOPERM, "the mailbox may not be read any more");
              }
              isBegun.set(true);
              return bytes;
            })
        .recoverWithRetries(
            1,
            Throwable.class,
            () -> {
              isBroken.set(true);
              return isBegun.get()
                  ? Source.failed(new IllegalStateException("FETCH response aborted"))
                  : Source.empty();
            })
        .watchTermination(
            (nothing, done) -> {
              done.whenComplete(
                  (ok, failure) ->
                      outcome.complete(
                          new FetchOutcome(
                              isBroken.get(), isUndecodable.get(), List.copyOf(missing))));
              return NotUsed.getInstance();
            });
  }

  private static Iterator<ByteString> gathered(Iterator<ByteString> lines) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return lines.hasNext();
      }

      @Override
      public ByteString next() {
        ByteStringBuilder some = ByteString.createBuilder();
        int size = 0;
        while (lines.hasNext() && size < LINE_BATCH_BYTES) {
          ByteString line = lines.next();
          some.append(line);
          size += line.size();
        }
        return some.result();
      }
    };
  }
}
