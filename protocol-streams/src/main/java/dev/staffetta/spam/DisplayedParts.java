package dev.staffetta.spam;

import dev.staffetta.mime.BodyPart;
import java.util.ArrayList;
import java.util.List;

/** Selects the parts of a message that a mail client displays as its text. */
final class DisplayedParts {
  private DisplayedParts() {}

  /** In the order of their bytes. Parts nest as deep as the parser of messages lets them. */
  static List<BodyPart> of(BodyPart message) {
    List<BodyPart> shown = new ArrayList<>();
    collect(message, shown);
    return List.copyOf(shown);
  }

  private static void collect(BodyPart part, List<BodyPart> shown) {
    if (part.type().is("multipart", "alternative")) {
      alternative(part.parts(), shown);
      return;
    }
    part.parts().forEach(inner -> collect(inner, shown));
    part.message().ifPresent(message -> collect(message.body(), shown));
    boolean isAttached =
        part.disposition().filter(place -> place.type().equals("attachment")).isPresent();
    if (part.type().is("text") && !isAttached) {
      shown.add(part);
    }
  }

  /** The last that can be shown is (RFC 2046 5.1.4): what filters read before it, nobody sees. */
  private static void alternative(List<BodyPart> parts, List<BodyPart> shown) {
    for (int i = parts.size() - 1; i >= 0; i--) {
      BodyPart part = parts.get(i);
      if (part.type().is("text", "html")
          || part.type().is("text", "plain")
          || part.type().is("multipart")) {
        collect(part, shown);
        return;
      }
    }
  }
}
