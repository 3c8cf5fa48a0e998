package dev.staffetta.imap.sort;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds threads from the references between messages: the REFERENCES algorithm (RFC 5256 3). Used
 * by one thread at a time, for one THREAD command.
 */
public final class ReferencesThreader {
  /** Quotes in it make no difference. */
  private static final Pattern MESSAGE_ID = Pattern.compile("<([^<>\\s@]+@[^<>\\s@]+)>");

  /** Identifiers kept of a field: the first tells the conversation, the last the place in it. */
  private static final int MAX_IDS = 100;

  /** Characters kept of an identifier; no two that programs make are alike for so long. */
  private static final int MAX_ID_LENGTH = 200;

  /** No reply stands deeper than so below a message that is linked late: a loop is no longer. */
  private static final int MAX_LOOP_CHECK_DEPTH = 10_000;

  /** Characters kept of identifiers of messages that others refer to. */
  private static final int MAX_CHARACTERS = 50_000_000;

  private final Map<String, Node> byId = new LinkedHashMap<>();

  /** Characters of such identifiers that there is still room for. */
  private int room;

  private final List<Node> messages = new ArrayList<>();

  /** A message-id that was met: with its message, or only referred to. */
  private static final class Node {
    private Optional<ThreadNode> message = Optional.empty();
    private Optional<Node> parent = Optional.empty();
    private boolean hasReplies;
  }

  ReferencesThreader() {
    this(MAX_CHARACTERS);
  }

  /**
   * @param room for so many characters of identifiers that are only referred to: what is met for
   *     the first time beyond that tells nothing of where a message belongs
   */
  ReferencesThreader(int room) {
    this.room = room;
  }

  /** The identifiers of messages in a field, in their order; of many the first and the last. */
  public static List<String> ids(String field) {
    List<String> ids = new ArrayList<>();
    Matcher matcher = MESSAGE_ID.matcher(field);
    while (matcher.find()) {
      if (ids.size() == MAX_IDS) {
        ids.remove(1);
      }
      String id = matcher.group(1).replace("\"", "");
      ids.add(id.substring(0, Math.min(id.length(), MAX_ID_LENGTH)));
    }
    return ids;
  }

  /**
   * Adds a message; all are to be added in the mailbox's order.
   *
   * @param id its own, if it has one
   * @param references to earlier messages, the one that it replies to last
   */
  void add(ThreadNode message, Optional<String> id, List<String> references) {
    Node node = id.map(i -> byId.computeIfAbsent(i, unmet -> new Node())).orElseGet(Node::new);
    if (node.message.isPresent()) {
      // Of two with the same identifier the second is taken to have none.
      node = new Node();
    }
    node.message = Optional.of(message);
    messages.add(node);
    Optional<Node> last = Optional.empty();
    for (String reference : references) {
      Node next = byId.get(reference);
      if (next == null) {
        if (reference.length() > room) {
          continue;
        }
        room -= reference.length();
        next = new Node();
        byId.put(reference, next);
      }
      if (next.parent.isEmpty()) {
        link(last, next);
      }
      last = Optional.of(next);
    }
    // What others' references said of it is less sure than what it says itself.
    node.parent = Optional.empty();
    link(last, node);
  }

  private static void link(Optional<Node> parent, Node child) {
    if (parent.isPresent() && !isAbove(child, parent.get())) {
      child.parent = parent;
      parent.get().hasReplies = true;
    }
  }

  private static boolean isAbove(Node node, Node other) {
    if (node == other) {
      return true;
    }
    Optional<Node> above = node.hasReplies ? other.parent : Optional.empty();
    for (int i = 0; above.isPresent(); i++) {
      if (above.get() == node || i == MAX_LOOP_CHECK_DEPTH) {
        return true;
      }
      above = above.get().parent;
    }
    return false;
  }

  /** The conversations of all that was added, by date; those with the same subject are one. */
  List<ThreadNode> threads() {
    List<ThreadNode> tops = tops();
    tops.sort(ThreadNode.BY_DATE);
    List<ThreadNode> merged = SubjectThreadMerger.merge(tops);
    merged.forEach(ThreadNode::sort);
    merged.sort(ThreadNode.BY_DATE);
    return merged;
  }

  /** The same, whatever their subjects, by when their last message was received. */
  List<ThreadNode> threadsByArrival() {
    List<ThreadNode> tops = tops();
    tops.sort(Comparator.comparingLong(ThreadNode::lastReceived));
    return tops;
  }

  private List<ThreadNode> tops() {
    List<ThreadNode> tops = new ArrayList<>();
    Map<Node, ThreadNode> missing = new LinkedHashMap<>();
    for (Node node : messages) {
      ThreadNode message = node.message.orElseThrow();
      Optional<Node> parent = shownParent(node);
      if (parent.isEmpty()) {
        tops.add(message);
      } else {
        parent
            .get()
            .message
            .orElseGet(() -> missing.computeIfAbsent(parent.get(), n -> ThreadNode.ofMissing()))
            .replies()
            .add(message);
      }
    }
    for (ThreadNode top : missing.values()) {
      tops.add(top.replies().size() == 1 ? top.replies().get(0) : top);
    }
    tops.forEach(ThreadNode::sort);
    return tops;
  }

  /** The nearest message above that is there, or else the topmost that is not. */
  private static Optional<Node> shownParent(Node node) {
    Optional<Node> shown = node.parent;
    while (shown.isPresent() && shown.get().message.isEmpty() && shown.get().parent.isPresent()) {
      shown = shown.get().parent;
    }
    // The next that comes this way finds it at once.
    Optional<Node> passed = node.parent;
    while (!passed.equals(shown)) {
      Node between = passed.orElseThrow();
      passed = between.parent;
      between.parent = shown;
    }
    return shown;
  }
}
