package dev.staffetta.imap.sort;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Merges threads that have the same subject (RFC 5256 3, REFERENCES, step 5). */
final class SubjectThreadMerger {
  private SubjectThreadMerger() {}

  /** The first message of a conversation decides; those without a subject stay as they are. */
  static List<ThreadNode> merge(List<ThreadNode> tops) {
    Map<String, ThreadNode> bySubject = new HashMap<>();
    for (ThreadNode top : tops) {
      if (!top.subject().isEmpty()) {
        bySubject.merge(top.subject(), top, SubjectThreadMerger::better);
      }
    }
    Set<ThreadNode> merged = new LinkedHashSet<>(tops);
    for (ThreadNode top : tops) {
      String subject = top.subject();
      ThreadNode main = bySubject.getOrDefault(subject, top);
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
        ThreadNode both = ThreadNode.ofMissing();
        both.replies().addAll(List.of(main, top));
        merged.remove(main);
        merged.add(both);
        bySubject.put(subject, both);
      }
    }
    return new ArrayList<>(merged);
  }

  /** Which of two the others are put below: best what is missing, else what is no reply. */
  private static ThreadNode better(ThreadNode one, ThreadNode other) {
    boolean isOther =
        !one.isMissing() && (other.isMissing() || (one.isReply() && !other.isReply()));
    return isOther ? other : one;
  }
}
