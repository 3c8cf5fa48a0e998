package dev.staffetta.imap.sort;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Merges threads that have the same subject (RFC 5256 3, REFERENCES, step 5). */
final class SameSubject {
  private SameSubject() {}

  /** The first message of a conversation decides; those without a subject stay as they are. */
  static List<Conversation> merge(List<Conversation> tops) {
    Map<String, Conversation> bySubject = new HashMap<>();
    for (Conversation top : tops) {
      if (!top.subject().isEmpty()) {
        bySubject.merge(top.subject(), top, SameSubject::better);
      }
    }
    Set<Conversation> merged = new LinkedHashSet<>(tops);
    for (Conversation top : tops) {
      String subject = top.subject();
      Conversation main = bySubject.getOrDefault(subject, top);
      if (main == top) {
        continue;
      }
      merged.remove(top);
      if (main.isMissing() && top.isMissing()) {
        main.replies().addAll(top.replies());
      } else if (main.isMissing() || (top.isReply() && !main.isReply())) {
        main.replies().add(top);
      } else {
        // Neither answers the other: both answer what is not there.
        Conversation both = Conversation.ofMissing();
        both.replies().addAll(List.of(main, top));
        merged.remove(main);
        merged.add(both);
        bySubject.put(subject, both);
      }
    }
    return new ArrayList<>(merged);
  }

  /** Which of two the others are put below: best what is missing, else what is no reply. */
  private static Conversation better(Conversation one, Conversation other) {
    boolean isOther =
        !one.isMissing() && (other.isMissing() || (one.isReply() && !other.isReply()));
    return isOther ? other : one;
  }
}
