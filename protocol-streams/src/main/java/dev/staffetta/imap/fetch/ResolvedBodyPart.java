package dev.staffetta.imap.fetch;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.BodyPart.EmbeddedMessage;
import java.util.List;
import java.util.Optional;

/**
 * The body part that a list of part numbers selects (RFC 9051 6.4.5.1), or the enclosing part whose
 * body holds a transfer-encoded message: the parts of such a message have no offsets of their own
 * in the stored bytes.
 *
 * @param within the numbers that are left, which lead on in that message; empty: it is the part
 */
record ResolvedBodyPart(BodyPart part, List<Integer> within) {
  /**
   * Follows part numbers.
   *
   * @param numbers at least one
   * @param message as the outermost part
   */
  static Optional<ResolvedBodyPart> of(List<Integer> numbers, BodyPart message) {
    Optional<BodyPart> found = partOfMessage(message, numbers.get(0));
    for (int i = 1; i < numbers.size() && found.isPresent(); i++) {
      BodyPart part = found.get();
      if (part.message().flatMap(EmbeddedMessage::decoded).isPresent()) {
        return Optional.of(new ResolvedBodyPart(part, numbers.subList(i, numbers.size())));
      }
      int number = numbers.get(i);
      found =
          part.message().isPresent()
              ? partOfMessage(part.message().get().body(), number)
              : partOfMultipart(part, number);
    }
    return found.map(part -> new ResolvedBodyPart(part, List.of()));
  }

  /** The message into which the numbers lead on, as the outermost part. */
  BodyPart decoded() {
    return part.message().flatMap(EmbeddedMessage::decoded).orElseThrow();
  }

  /** The part itself, be it in a message that is encoded. */
  Optional<BodyPart> target() {
    return within.isEmpty()
        ? Optional.of(part)
        : of(within, decoded()).flatMap(ResolvedBodyPart::target);
  }

  /** A part of a message: the only part of one that is no multipart has number 1. */
  private static Optional<BodyPart> partOfMessage(BodyPart message, int number) {
    if (message.contained() instanceof BodyPart.Parts) {
      return partOfMultipart(message, number);
    }
    return number == 1 ? Optional.of(message) : Optional.empty();
  }

  private static Optional<BodyPart> partOfMultipart(BodyPart part, int number) {
    if (!(part.contained() instanceof BodyPart.Parts multipart)) {
      return Optional.empty();
    }
    List<BodyPart> parts = multipart.parts();
    if (parts.isEmpty() && number == 1) {
      // BODYSTRUCTURE shows an empty text where a multipart has no parts: this is it.
      return Optional.of(BodyStructureWriter.emptyPart(part.bodyOffset()));
    }
    return number <= parts.size() ? Optional.of(parts.get(number - 1)) : Optional.empty();
  }
}
