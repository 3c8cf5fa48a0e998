package dev.staffetta.smtp.message;

import dev.staffetta.model.DeliveryEvent;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Keeps the start of a message that is being received, to find its Message-ID if it is refused
 * before it has been parsed. Not thread-safe.
 */
final class MessageIdSniffer {
  private static final int MAX_BYTES = 16 * 1024;
  private static final Pattern MESSAGE_ID_FIELD =
      Pattern.compile("(?i)(?:\\A|\\n)Message-ID[ \\t]*:[ \\t]*(?:\\r\\n[ \\t]+)?([^\\r\\n]*)");

  private ByteString messageStart = ByteString.emptyByteString();

  void offer(ByteString octets) {
    if (messageStart.size() < MAX_BYTES) {
      messageStart = messageStart.concat(octets.take(MAX_BYTES - messageStart.size()));
    }
  }

  void clear() {
    messageStart = ByteString.emptyByteString();
  }

  /** The Message-ID; an empty string if the retained start of the message has none. */
  String messageId() {
    String text = messageStart.decodeString(StandardCharsets.ISO_8859_1);
    int end = text.indexOf("\r\n\r\n");
    Matcher field = MESSAGE_ID_FIELD.matcher(end < 0 ? text : text.substring(0, end));
    return field
        .results()
        .reduce((earlier, later) -> later)
        .map(last -> DeliveryEvent.messageIdOf(last.group(1)))
        .orElse("");
  }
}
