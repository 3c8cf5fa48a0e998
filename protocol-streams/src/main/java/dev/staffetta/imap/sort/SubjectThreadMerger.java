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

  /**
   * Merges threads by the subject of their first message; those without a subject are unchanged.
   */
  static List<ThreadNode> merge(List<ThreadNode> roots) {
    Map<String, ThreadNode> bySubject = new HashMap<>();
    for (ThreadNode root : roots) {
      if (!root.subject().isEmpty()) {
        bySubject.merge(root.subject(), root, SubjectThreadMerger::preferredRoot);
      }
    }
    Set<ThreadNode> merged = new LinkedHashSet<>(roots);
    for (ThreadNode root : roots) {
      String subject = root.subject();
      ThreadNode mergeTarget = bySubject.getOrDefault(subject, root);
      if (mergeTarget == root) {
        continue;
      }
      merged.remove(root);
      if (mergeTarget.isMissing() && root.isMissing()) {
        mergeTarget.replies().addAll(root.replies());
      } else if (mergeTarget.isMissing() || (root.isReply() && !mergeTarget.isReply())) {
        mergeTarget.replies().add(root);
      } else {
        // Neither is a reply to the other, so both become children of a placeholder.
        ThreadNode placeholder = ThreadNode.ofMissing();
        placeholder.replies().addAll(List.of(mergeTarget, root));
        merged.remove(mergeTarget);
        merged.add(placeholder);
        bySubject.put(subject, placeholder);
      }
    }
    return new ArrayList<>(merged);
  }

  /**
   * Chooses the root to merge into: preferably a placeholder, else a message that is not a reply.
   */
  private static ThreadNode preferredRoot(ThreadNode current, ThreadNode candidate) {
    boolean prefersCandidate =
        !current.isMissing()
            && (candidate.isMissing() || (current.isReply() && !candidate.isReply()));
    return prefersCandidate ? candidate : current;
  }
}
