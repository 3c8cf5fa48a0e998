package dev.staffetta.listen;

import dev.staffetta.async.Stages;
import dev.staffetta.memory.RequestMemory;
import dev.staffetta.model.Refusal;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Collects one HTTP body or WebSocket message. Beyond its first 64 KiB it reads on only when there
 * is room for all the work on it; an unknown length counts as the maximum. Thread-safe.
 *
 * <p>A refused body is read to its end and dropped, since a client that is still sending may never
 * see the response.
 */
public final class BodyReader {
  private static final long MAX_DRAINED_BYTES = 100 << 20;

  private final RequestMemory memory;
  private final long maxBytes;
  private final LongUnaryOperator expansion;
  private final Optional<Semaphore> mayWait;

  /** Copies, because a small part may keep a large network buffer alive. */
  private final ByteStringBuilder block = new ByteStringBuilder();

  private ByteString blocks = ByteString.emptyByteString();
  private Optional<Refusal> refusal = Optional.empty();

  /** See {@link HttpGate#read} and {@link HttpGate#MAY_WAIT}. */
  public BodyReader(
      RequestMemory memory,
      long maxBytes,
      LongUnaryOperator expansion,
      Optional<Semaphore> mayWait) {
    this.memory = memory;
    this.maxBytes = maxBytes;
    this.expansion = expansion;
    this.mayWait = mayWait;
  }

  /** Fails with a {@link Refusal}, or as the stream does. */
  public CompletionStage<ByteString> read(
      Source<ByteString, ?> parts, OptionalLong length, Materializer materializer) {
    return parts
        .limitWeighted(maxBytes + MAX_DRAINED_BYTES, part -> (long) part.size())
        .runFoldAsync(
            0L,
            (before, part) -> {
              long size = before + part.size();
              append(part, size);
              boolean hasBecomeLarge =
                  before <= RequestMemory.FREE_BYTES && size > RequestMemory.FREE_BYTES;
              return (hasBecomeLarge && size <= maxBytes
                      ? reserve(expansion.applyAsLong(length.orElse(maxBytes)))
                      : Stages.done())
                  .thenApply(reserved -> size);
            },
            materializer)
        .whenComplete((size, failure) -> memory.endTransfer())
        .thenCompose(size -> accept(take()));
  }

  /** Reserves for a body that is already here. */
  CompletionStage<ByteString> accept(ByteString body) {
    long workBytes = expansion.applyAsLong(body.size()) - body.size();
    memory.addUnconditionally(body.size());
    memory.trim(workBytes);
    return memory.reserve(workBytes).thenApply(reserved -> body);
  }

  Refusal tooLarge() {
    return new Refusal(
        Refusal.Code.TOOBIG, "the body of this request may have at most " + maxBytes + " bytes");
  }

  private CompletionStage<Void> reserve(long bytes) {
    CompletionStage<Void> reserved;
    if (mayWait.map(Semaphore::tryAcquire).orElse(true)) {
      reserved =
          memory
              .reserve(bytes)
              .whenComplete((done, failure) -> mayWait.ifPresent(Semaphore::release));
    } else {
      reserved = memory.tryReserve(bytes) ? Stages.done() : CompletableFuture.failedStage(busy());
    }
    return reserved
        .thenRun(() -> memory.startTransfer(() -> refuse(busy())))
        .exceptionallyCompose(
            failure -> {
              refuse(Refusal.of(failure));
              return Stages.done();
            });
  }

  private synchronized void append(ByteString part, long size) {
    memory.recordProgress(part.size(), true);
    if (size > maxBytes) {
      refuse(tooLarge());
      memory.trim(0);
    } else if (refusal.isEmpty()) {
      block.putBytes(part.toArrayUnsafe());
      if (block.length() >= RequestMemory.FREE_BYTES) {
        blocks = blocks.concat(block.result());
        block.clear();
      }
    }
  }

  private synchronized void refuse(Refusal reason) {
    refusal = Optional.of(reason);
    blocks = ByteString.emptyByteString();
  }

  private synchronized ByteString take() {
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    ByteString body = blocks.concat(block.result());
    blocks = ByteString.emptyByteString();
    return body;
  }

  private static Refusal busy() {
    return new Refusal(Refusal.Code.UNAVAILABLE, "the server is short of memory, try again later");
  }
}
