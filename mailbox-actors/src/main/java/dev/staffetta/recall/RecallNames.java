package dev.staffetta.recall;

import com.google.common.hash.Hashing;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The names of a domain's recall records; see {@link DomainRecords}.
 *
 * <pre>
 * recall/TIME             a {@link Recall}; the newest comes first
 * work/TIME/target/KEY    a {@link Target}
 * work/TIME/mark/DIGEST   identifies a message that the trace has found; the value is not used
 * </pre>
 */
final class RecallNames {
  static final String RECALLS = "recall/";

  private RecallNames() {}

  static String recall(long createdMillis) {
    return RECALLS + HexFormat.of().toHexDigits(Long.MAX_VALUE - createdMillis);
  }

  /** The prefix of a recall's targets and marks. */
  static String work(Recall recall) {
    return "work/" + recall.id() + "/";
  }

  static String targets(Recall recall) {
    return work(recall) + "target/";
  }

  /** Marks the copies that have the bytes which were received. */
  static String contentMark(Recall recall, String contentId) {
    return mark(recall, "content " + contentId);
  }

  /**
   * Marks candidates for other copies: Junk, lists and scripts change the header, and so the
   * content id. The Message-ID may be empty.
   */
  static String messageIdMark(Recall recall, String messageId) {
    return mark(recall, "message-id " + messageId);
  }

  /** Confirms a candidate, since a sender can choose the Message-ID of another message. */
  static String senderMark(Recall recall, String messageId, String sender) {
    return mark(recall, "sender " + sender.toLowerCase(Locale.ROOT) + "\n" + messageId);
  }

  private static String mark(Recall recall, String text) {
    return work(recall)
        + "mark/"
        + Hashing.sha256().hashUnencodedChars(text).toString().substring(0, 32);
  }
}
