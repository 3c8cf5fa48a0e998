package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;

/**
 * A reply that may be too large for one message between nodes: it is split into a header and
 * chunks, and reassembled by the requester. On the same node it is passed unchanged.
 *
 * @param <R> the value's type
 */
public interface ChunkedReply<R> {
  /** The target size of a chunk: well below Artery's maximum frame size. */
  int CHUNK_BYTES = 200 * 1024;

  /** The complete value. */
  R value();

  /** Everything that is not in the chunks. */
  Header<R> header();

  /** The number of chunks. */
  int parts();

  /** Builds the chunk with this zero-based number. */
  EntityMessage chunk(int number);

  /** The first message of a chunked reply, which knows how to reassemble it. */
  @JsonTypeName("Parcel.Label")
  interface Header<R> extends EntityMessage {
    /**
     * Reassembles the value.
     *
     * @param parts the chunks, in order
     */
    R assemble(List<EntityMessage> parts);
  }
}
