package dev.staffetta.load.aged;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/**
 * A tiny message of an {@link AgedFolder}.
 *
 * @param number its position in the folder, from 0
 * @param thread the number of its thread's first message
 */
record AgedMessage(
    long folderSeed,
    int number,
    long uid,
    int thread,
    long epochSecond,
    boolean isSeen,
    boolean isFlagged) {
  /** In the body of about one message in a hundred. */
  static final String RARE_WORD = "zeppelin";

  private static final int SENDERS = 200;

  String messageId() {
    return messageId(number);
  }

  String topic() {
    return "topic" + thread + "x";
  }

  String sender() {
    return "sender" + number % SENDERS + "@example.org";
  }

  boolean hasRareWord() {
    return number % 97 == 0;
  }

  OffsetDateTime date() {
    return Instant.ofEpochSecond(epochSecond).atOffset(ZoneOffset.UTC);
  }

  List<String> flags() {
    List<String> flags = new ArrayList<>();
    if (isSeen) {
      flags.add("\\Seen");
    }
    if (isFlagged) {
      flags.add("\\Flagged");
    }
    return flags;
  }

  /** The whole message, in ASCII. */
  String text() {
    return String.join(
        "\r\n",
        "From: " + sender(),
        "To: owner@example.com",
        "Date: " + DateTimeFormatter.RFC_1123_DATE_TIME.format(date()),
        "Message-ID: <" + messageId() + ">",
        thread == number
            ? "Subject: " + topic()
            : "In-Reply-To: <" + messageId(thread) + ">\r\nSubject: Re: " + topic(),
        "",
        "I will come by " + (hasRareWord() ? RARE_WORD : "train") + ".",
        "");
  }

  private String messageId(int ofNumber) {
    return ofNumber + "." + Long.toHexString(folderSeed) + "@example.org";
  }
}
