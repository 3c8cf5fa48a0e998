package dev.staffetta.jmap.mail;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.TransferDecoder;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Maps the parts of a message to their ids, which are numbered like IMAP sections (RFC 9051
 * 6.4.5.1); an embedded message counts as one part.
 */
final class BodyPartIds {
  private final Map<String, BodyPart> parts = new LinkedHashMap<>();

  /** Two parts may be alike. */
  private final IdentityHashMap<BodyPart, String> ids = new IdentityHashMap<>();

  private BodyPartIds() {}

  static BodyPartIds of(BodyPart message) {
    BodyPartIds ids = new BodyPartIds();
    if (message.type().is("multipart")) {
      ids.addParts(message, "");
    } else {
      ids.add(message, "1");
    }
    return ids;
  }

  private void addParts(BodyPart multipart, String prefix) {
    int number = 1;
    for (BodyPart part : multipart.parts()) {
      String id = prefix + number++;
      if (part.type().is("multipart")) {
        addParts(part, id + ".");
      } else {
        add(part, id);
      }
    }
  }

  private void add(BodyPart part, String id) {
    parts.put(id, part);
    ids.put(part, id);
  }

  /**
   * A part that was found.
   *
   * @param within empty: it is the one; else that part of the encoded message, or that file of the
   *     TNEF stream, which this one is
   */
  record FoundPart(BodyPart part, Optional<String> within) {}

  /** A part by its id, which may lead into messages within the message. */
  static Optional<FoundPart> find(BodyPart message, String id) {
    BodyPart whole = message;
    String left = id;
    while (true) {
      BodyPartIds ids = of(whole);
      String rest = left;
      Optional<String> met =
          ids.parts.keySet().stream()
              .filter(part -> rest.equals(part) || rest.startsWith(part + "."))
              .max(Comparator.comparingInt(String::length));
      if (met.isEmpty()) {
        return Optional.empty();
      }
      BodyPart part = ids.parts.get(met.get());
      if (met.get().equals(left)) {
        return Optional.of(new FoundPart(part, Optional.empty()));
      }
      left = left.substring(met.get().length() + 1);
      if (part.message().isEmpty()) {
        return TnefAttachments.isTnef(part)
            ? Optional.of(new FoundPart(part, Optional.of(left)))
            : Optional.empty();
      }
      if (!TransferDecoder.isIdentity(part.encoding())) {
        return Optional.of(new FoundPart(part, Optional.of(left)));
      }
      whole = part.message().get().body();
    }
  }

  /** Empty: it is a multipart. */
  Optional<String> id(BodyPart part) {
    return Optional.ofNullable(ids.get(part));
  }
}
