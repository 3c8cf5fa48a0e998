package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.Refusal;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * An entity's reply to a command: a value or a refusal.
 *
 * @param <R> the value
 */
@JsonTypeName("Answer")
public sealed interface EntityReply<R> extends EntityMessage {
  /** Done; what has changed is durable. */
  record Done<R>(R value) implements EntityReply<R> {
    @Override
    public R orElseThrow() {
      return value;
    }
  }

  /** Not done, and why; nothing has changed, unless the code is {@code UNAVAILABLE}. */
  record Refused<R>(Refusal.Code code, String text) implements EntityReply<R> {
    @Override
    public R orElseThrow() {
      throw new Refusal(code, text);
    }
  }

  /**
   * Done, and the value is a {@link ChunkedReply}, since who asked is on another node. {@link
   * EntitySharding} puts it together.
   *
   * @param parts all, or none if there is a keeper
   * @param count of all parts
   * @param keeper has the parts
   */
  @JsonTypeName("Answer.InParts")
  record Chunked<R>(
      ChunkedReply.Header<R> label,
      List<EntityMessage> parts,
      int count,
      Optional<ActorRef<ChunkedReplySender.GetChunk>> keeper)
      implements EntityReply<R> {
    public Chunked {
      parts = List.copyOf(parts);
    }

    @Override
    public R orElseThrow() {
      throw new IllegalStateException("the value of " + label + " is not put together yet");
    }
  }

  /** The value; throws {@link Refusal} when the answer is no. */
  R orElseThrow();

  /** A value. */
  static <R> EntityReply<R> done(R value) {
    return new Done<>(value);
  }

  /** The answer no. */
  static <R> EntityReply<R> refused(Refusal refusal) {
    return new Refused<>(refusal.code(), refusal.getMessage());
  }

  /** The answer that nobody can tell now; the same command may be sent again. */
  static <R> EntityReply<R> unavailable() {
    return new Refused<>(Refusal.Code.UNAVAILABLE, "temporarily unavailable, try again later");
  }

  /** Whether the same command may be answered otherwise in a while. */
  default boolean isTemporary() {
    return this instanceof Refused<R> refused && refused.code() == Refusal.Code.UNAVAILABLE;
  }
}
