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
public final class References {
  /** Quotes in it make no difference. */
  private static final Pattern MESSAGE_ID = Pattern.compile("<([^<>\\s@]+@[^<>\\s@]+)>");

  /** Identifiers kept of a field: the first tells the conversation, the last the place in it. */
  private static final int MOST_IDS = 100;

  /** Characters kept of an identifier; no two that programs make are alike for so long. */
  private static final int LONGEST_ID = 200;

  /** No reply stands deeper than so below a message that is linked late: a loop is no longer. */
  private static final int DEEPEST_CHECKED = 10_000;

  /** Characters kept of identifiers of messages that others refer to. */
  private static final int MOST_CHARACTERS = 50_000_000;

  private final Map<String, Node> byId = new LinkedHashMap<>();

  /** Characters of such identifiers that there is still room for. */
  private int room;

  private final List<Node> messages = new ArrayList<>();

  /** A message-id that was met: with its message, or only referred to. */
  private static final class Node {
    private Optional<Conversation> message = Optional.empty();
    private Optional<Node> parent = Optional.empty();
    private boolean hasReplies;
  }

  References() {
    this(MOST_CHARACTERS);
  }

  /**
   * @param room for so many characters of identifiers that are only referred to: what is met for
   *     the first time beyond that tells nothing of where a message belongs
   */
  References(int room) {
    this.room = room;
  }

  /** The identifiers of messages in a field, in their order; of many the first and the last. */
  public static List<String> ids(String field) {
    List<String> ids = new ArrayList<>();
    Matcher matcher = MESSAGE_ID.matcher(field);
    while (matcher.find()) {
      if (ids.size() == MOST_IDS) {
        ids.remove(1);
      }
      String id = matcher.group(1).replace("\"", "");
      ids.add(id.substring(0, Math.min(id.length(), LONGEST_ID)));
    }
    return ids;
  }

  /**
   * Adds a message; all are to be added in the mailbox's order.
   *
   * @param id its own, if it has one
   * @param references to earlier messages, the one that it replies to last
   */
  void add(Conversation message, Optional<String> id, List<String> references) {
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
      if (above.get() == node || i == DEEPEST_CHECKED) {
        return true;
      }
      above = above.get().parent;
    }
    return false;
  }

  /** The conversations of all that was added, by date; those with the same subject are one. */
  List<Conversation> conversations() {
    List<Conversation> tops = tops();
    tops.sort(Conversation.BY_DATE);
    List<Conversation> merged = SameSubject.merge(tops);
    merged.forEach(Conversation::sort);
    merged.sort(Conversation.BY_DATE);
    return merged;
  }

  /** The same, whatever their subjects, by when their last message was received. */
  List<Conversation> conversationsByArrival() {
    List<Conversation> tops = tops();
    tops.sort(Comparator.comparingLong(Conversation::lastReceived));
    return tops;
  }

  private List<Conversation> tops() {
    List<Conversation> tops = new ArrayList<>();
    Map<Node, Conversation> missing = new LinkedHashMap<>();
    for (Node node : messages) {
      Conversation message = node.message.orElseThrow();
      Optional<Node> parent = shownParent(node);
      if (parent.isEmpty()) {
        tops.add(message);
      } else {
        parent
            .get()
            .message
            .orElseGet(() -> missing.computeIfAbsent(parent.get(), n -> Conversation.ofMissing()))
            .replies()
            .add(message);
      }
    }
    for (Conversation top : missing.values()) {
      tops.add(top.replies().size() == 1 ? top.replies().get(0) : top);
    }
    tops.forEach(Conversation::sort);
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
