package dev.staffetta.imap.sort;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * A node of a thread tree: a message with its replies or, at the root, a placeholder that holds the
 * replies to a missing message. Mutable while {@link MessageThreader} builds it. A tree can be as
 * deep as the mailbox is large, so nothing here is recursive.
 */
public final class ThreadNode {
  /** By when the message was sent, then by its place in the mailbox (RFC 5256 2.2). */
  static final Comparator<ThreadNode> BY_DATE =
      Comparator.comparingLong(ThreadNode::sent).thenComparingInt(ThreadNode::first);

  private final int sequenceNumber;
  private final long sent;
  private final long received;
  private final String subject;
  private final boolean isReply;
  private List<ThreadNode> replies = new ArrayList<>(0);

  private ThreadNode(
      int sequenceNumber, long sent, long received, String subject, boolean isReply) {
    this.sequenceNumber = sequenceNumber;
    this.sent = sent;
    this.received = received;
    this.subject = subject;
    this.isReply = isReply;
  }

  /** A message without replies. */
  static ThreadNode of(SortableMessage message) {
    BaseSubject subject = message.subject();
    return new ThreadNode(
        message.sequenceNumber(),
        message.sent().getEpochSecond(),
        message.message().internalDate().getEpochSecond(),
        SortableMessage.collationKey(subject.text()),
        subject.isReply());
  }

  /** A place for replies to a message that is not there. */
  static ThreadNode ofMissing() {
    return new ThreadNode(0, 0, Long.MIN_VALUE, "", false);
  }

  boolean isMissing() {
    return sequenceNumber == 0;
  }

  List<ThreadNode> replies() {
    return replies;
  }

  /** The message itself, or the first reply when it is missing. */
  private ThreadNode shown() {
    return isMissing() ? replies.get(0) : this;
  }

  private int first() {
    return shown().sequenceNumber;
  }

  /** In seconds since 1970; likewise the rest: of the first reply when the message is missing. */
  long sent() {
    return shown().sent;
  }

  /** When the last message of all of it was received, in seconds since 1970. */
  long lastReceived() {
    return all().stream().mapToLong(one -> one.received).max().orElseThrow();
  }

  /** The base subject, to be compared. */
  String subject() {
    return shown().subject;
  }

  /** Whether the subject says that it is a reply, or forwarded. */
  boolean isReply() {
    return shown().isReply;
  }

  /** Sorts the replies, and the replies to them, by date. */
  void sort() {
    List<ThreadNode> all = all();
    for (int i = all.size() - 1; i >= 0; i--) {
      all.get(i).replies.sort(BY_DATE);
    }
  }

  /** This one and all below it, each before its replies. */
  private List<ThreadNode> all() {
    List<ThreadNode> all = new ArrayList<>(List.of(this));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).replies);
    }
    return all;
  }

  /**
   * Appends it as a THREAD response has it (RFC 5256 5, thread-list): {@code (3 6 (4 23)(44 7))}.
   *
   * @param numbers from a sequence number to what the client asked for
   */
  public void write(StringBuilder to, IntToLongFunction numbers) {
    Deque<Object> ahead = new ArrayDeque<>(List.of(this));
    while (!ahead.isEmpty()) {
      if (ahead.pop() instanceof ThreadNode conversation) {
        to.append('(');
        List<ThreadNode> last = conversation.writeLine(to, numbers);
        ahead.push(")");
        for (int i = last.size() - 1; i >= 0; i--) {
          ahead.push(last.get(i));
        }
      } else {
        to.append(')');
      }
    }
  }

  /** Appends messages as long as each has one reply; those that the last of them has are left. */
  private List<ThreadNode> writeLine(StringBuilder to, IntToLongFunction numbers) {
    ThreadNode at = this;
    String space = "";
    while (true) {
      if (!at.isMissing()) {
        to.append(space).append(numbers.applyAsLong(at.sequenceNumber));
        space = " ";
      }
      if (at.replies.size() != 1) {
        to.append(at.replies.isEmpty() ? "" : space);
        return at.replies;
      }
      at = at.replies.get(0);
    }
  }
}
