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
  /** Matches a Message-ID; quotes within it are removed afterwards. */
  private static final Pattern MESSAGE_ID = Pattern.compile("<([^<>\\s@]+@[^<>\\s@]+)>");

  /**
   * The maximum number of ids kept per field. The first identifies the thread, and the last the
   * parent.
   */
  private static final int MAX_IDS = 100;

  /** Ids are truncated to this length; generated ids differ well before it. */
  private static final int MAX_ID_LENGTH = 200;

  /** The maximum number of ancestors checked for a loop; a deeper chain is treated as one. */
  private static final int MAX_LOOP_CHECK_DEPTH = 10_000;

  /** The maximum total length of the ids kept for messages that are only referred to. */
  private static final int MAX_TOTAL_ID_CHARACTERS = 50_000_000;

  private final Map<String, Node> nodesById = new LinkedHashMap<>();

  /** How many more characters of referenced ids can be kept. */
  private int remainingIdCharacters;

  private final List<Node> messages = new ArrayList<>();

  /** A Message-ID that has been seen, with its message unless it was only referred to. */
  private static final class Node {
    private Optional<ThreadNode> message = Optional.empty();
    private Optional<Node> parent = Optional.empty();
    private boolean hasReplies;
  }

  ReferencesThreader() {
    this(MAX_TOTAL_ID_CHARACTERS);
  }

  /**
   * @param remainingIdCharacters the maximum total length of ids that are only referred to; further
   *     new ids are ignored
   */
  ReferencesThreader(int remainingIdCharacters) {
    this.remainingIdCharacters = remainingIdCharacters;
  }

  /**
   * Extracts the Message-IDs of a field in order. Of a very long list, only the first and the last
   * ones are kept.
   */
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
   * Adds a message; messages must be added in mailbox order.
   *
   * @param id its Message-ID, if any
   * @param references the ids of its ancestors, with its parent last
   */
  void add(ThreadNode message, Optional<String> id, List<String> references) {
    Node node =
        id.map(i -> nodesById.computeIfAbsent(i, unseen -> new Node())).orElseGet(Node::new);
    if (node.message.isPresent()) {
      // If two messages have the same id, the second is treated as having none.
      node = new Node();
    }
    node.message = Optional.of(message);
    messages.add(node);
    Optional<Node> last = Optional.empty();
    for (String reference : references) {
      Node next = nodesById.get(reference);
      if (next == null) {
        if (reference.length() > remainingIdCharacters) {
          continue;
        }
        remainingIdCharacters -= reference.length();
        next = new Node();
        nodesById.put(reference, next);
      }
      if (next.parent.isEmpty()) {
        link(last, next);
      }
      last = Optional.of(next);
    }
    // A message's own references override the parent inferred from other messages.
    node.parent = Optional.empty();
    link(last, node);
  }

  private static void link(Optional<Node> parent, Node child) {
    if (parent.isPresent() && !isAncestorOrSelf(child, parent.get())) {
      child.parent = parent;
      parent.get().hasReplies = true;
    }
  }

  private static boolean isAncestorOrSelf(Node node, Node other) {
    if (node == other) {
      return true;
    }
    Optional<Node> ancestor = node.hasReplies ? other.parent : Optional.empty();
    for (int i = 0; ancestor.isPresent(); i++) {
      if (ancestor.get() == node || i == MAX_LOOP_CHECK_DEPTH) {
        return true;
      }
      ancestor = ancestor.get().parent;
    }
    return false;
  }

  /** Returns the threads of all added messages by date, merging those with the same subject. */
  List<ThreadNode> threads() {
    List<ThreadNode> roots = roots();
    roots.sort(ThreadNode.BY_DATE);
    List<ThreadNode> merged = SubjectThreadMerger.merge(roots);
    merged.forEach(ThreadNode::sort);
    merged.sort(ThreadNode.BY_DATE);
    return merged;
  }

  /**
   * Returns the threads without merging by subject, ordered by the arrival of their last message.
   */
  List<ThreadNode> threadsByArrival() {
    List<ThreadNode> roots = roots();
    roots.sort(Comparator.comparingLong(ThreadNode::lastReceived));
    return roots;
  }

  private List<ThreadNode> roots() {
    List<ThreadNode> roots = new ArrayList<>();
    Map<Node, ThreadNode> missing = new LinkedHashMap<>();
    for (Node node : messages) {
      ThreadNode message = node.message.orElseThrow();
      Optional<Node> parent = effectiveParent(node);
      if (parent.isEmpty()) {
        roots.add(message);
      } else {
        parent
            .get()
            .message
            .orElseGet(() -> missing.computeIfAbsent(parent.get(), n -> ThreadNode.ofMissing()))
            .replies()
            .add(message);
      }
    }
    for (ThreadNode root : missing.values()) {
      roots.add(root.replies().size() == 1 ? root.replies().get(0) : root);
    }
    roots.forEach(ThreadNode::sort);
    return roots;
  }

  /** Returns the nearest ancestor that has a message, or else the topmost ancestor. */
  private static Optional<Node> effectiveParent(Node node) {
    Optional<Node> effective = node.parent;
    while (effective.isPresent()
        && effective.get().message.isEmpty()
        && effective.get().parent.isPresent()) {
      effective = effective.get().parent;
    }
    // Path compression: later lookups find this ancestor in one step.
    Optional<Node> passed = node.parent;
    while (!passed.equals(effective)) {
      Node between = passed.orElseThrow();
      passed = between.parent;
      between.parent = effective;
    }
    return effective;
  }
}
