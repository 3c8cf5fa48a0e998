package dev.staffetta.groupware.scheduling;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.groupware.proto.SchedulingProto;
import dev.staffetta.model.Authority;
import dev.staffetta.ports.Authorities;
import dev.staffetta.ports.groupware.Edit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** The authority in the payload of an {@link OutgoingMessage}, which may be retried for days. */
final class OutgoingAuthority {
  private OutgoingAuthority() {}

  /** Adds it to a message; any other edit is returned as it is. */
  static Edit addTo(Edit edit, Authority authority) {
    if (!(edit instanceof Edit.Send send)) {
      return edit;
    }
    SchedulingProto.Outgoing message =
        parse(send.payload()).orElseThrow().toBuilder().setAuthority(authority.toText()).build();
    return new Edit.Send(ByteString.fromArrayUnsafe(message.toByteArray()));
  }

  /** False for a message that has none. Submission itself refuses a suspended sender. */
  static CompletionStage<Boolean> hasEnded(ByteString payload, Authorities authorities) {
    return parse(payload)
        .map(SchedulingProto.Outgoing::getAuthority)
        .filter(text -> !text.isEmpty())
        .map(
            text ->
                authorities
                    .check(Authority.parse(text))
                    .thenApply(Authorities.Status.ENDED::equals))
        .orElse(CompletableFuture.completedStage(false));
  }

  private static Optional<SchedulingProto.Outgoing> parse(ByteString payload) {
    try {
      return Optional.of(SchedulingProto.Outgoing.parseFrom(payload.toArrayUnsafe()));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }
}
