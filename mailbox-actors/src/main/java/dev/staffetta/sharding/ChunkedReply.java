package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A reply that may be too large for one message between nodes: it is split into a header and
 * chunks, and reassembled by the requester. On the same node it is passed unchanged.
 *
 * @param <R> the value
 */
public interface ChunkedReply<R> {
  /** About how large a part should be, in bytes: well below what Artery sends in one frame. */
  int CHUNK_BYTES = 200 * 1024;

  /** The value itself. */
  R value();

  /** All that is not in the parts. */
  Header<R> header();

  /** How many parts. */
  int parts();

  /** Completes when the parts can be made. Not waited for if there is only one. */
  default CompletionStage<Void> prepare() {
    return CompletableFuture.completedStage(null);
  }

  /** The part with this number, from 0; made when it is asked for. */
  EntityMessage chunk(int number);

  /** The first message of a chunked reply, which knows how to reassemble it. */
  @JsonTypeName("Parcel.Label")
  interface Header<R> extends EntityMessage {
    /**
     * The value.
     *
     * @param parts in their order
     */
    R assemble(List<EntityMessage> parts);
  }
}
