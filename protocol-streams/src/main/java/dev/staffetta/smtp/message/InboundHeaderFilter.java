package dev.staffetta.smtp.message;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Processes the header of a message from another server. No octet is changed, and the only addition
 * is a missing empty line between the header and the text.
 *
 * <p>A line that is not a field begins the text, as in Postfix. The exception is a header with a
 * badly folded field, which is recognized by an essential field further down or by a base64 body.
 *
 * <p>An existing Return-Path is kept, below ours. RFC 5321 4.4 allows removing it, but the message
 * is to be passed on octet for octet.
 */
final class InboundHeaderFilter extends IncomingHeaderFilter {
  /** The maximum number of octets buffered to decide whether a non-field line begins the body. */
  private static final int MAX_LOOKAHEAD_OCTETS = 16 * 1024;

  private static final String RECEIVED = "received";
  private static final String CONTENT_TYPE = "content-type";
  private static final String CONTENT_TRANSFER_ENCODING = "content-transfer-encoding";
  private static final int MAX_ENCODING_LENGTH = 64;

  /** The fields without which a message cannot be displayed or replied to properly. */
  private static final Set<String> ESSENTIAL_FIELDS =
      Set.of(
          "from",
          "to",
          "reply-to",
          "subject",
          "message-id",
          "mime-version",
          CONTENT_TYPE,
          CONTENT_TRANSFER_ENCODING);

  private final Set<String> essentialFieldsSeen = new HashSet<>();

  /** The beginning of the first Content-Transfer-Encoding field's value. */
  private final ByteArrayOutputStream encodingValue = new ByteArrayOutputStream();

  private boolean isInEncodingField;
  private boolean hasSeenField;
  private byte lastOctet = '\n';

  /** The first line that is not a field, and what follows it. */
  private final ByteArrayOutputStream lookahead = new ByteArrayOutputStream();

  /** The offsets of Received fields in the lookahead buffer. */
  private final List<Integer> receivedFieldOffsets = new ArrayList<>();

  /** The offset of the body in the lookahead buffer; negative if all of it is header. */
  private int bodyOffset = -1;

  InboundHeaderFilter(int maxReceivedFields) {
    super(maxReceivedFields);
  }

  @Override
  public void field(String name, byte[] bytes, int from, int to) {
    if (lookahead.size() == 0) {
      countHop(name);
    } else if (name.equals(RECEIVED)) {
      receivedFieldOffsets.add(lookahead.size());
    }
    boolean isEssential = ESSENTIAL_FIELDS.contains(name) && essentialFieldsSeen.add(name);
    isInEncodingField = false;
    if (name.isEmpty() && (!hasSeenField || isDelimiter(bytes, from, to))) {
      bodyOffset = bodyOffset < 0 ? lookahead.size() : bodyOffset;
      flushLookahead();
      endHeader();
      body(bytes, from, to);
      return;
    }
    if (isEssential) {
      bodyOffset = -1;
    } else if (name.isEmpty() && bodyOffset < 0) {
      bodyOffset = lookahead.size();
    }
    more(bytes, from, to);
    isInEncodingField = isEssential && name.equals(CONTENT_TRANSFER_ENCODING);
    hasSeenField = true;
  }

  /**
   * Whether the line is a MIME boundary, below which fields belong to a body part. After other
   * text, and without a Content-Type above it, the line may instead be part of a badly folded
   * field.
   */
  private boolean isDelimiter(byte[] bytes, int from, int to) {
    return to - from >= 2
        && bytes[from] == '-'
        && bytes[from + 1] == '-'
        && (lookahead.size() == 0 || essentialFieldsSeen.contains(CONTENT_TYPE));
  }

  @Override
  public void more(byte[] bytes, int from, int to) {
    if (from < to) {
      lastOctet = bytes[to - 1];
    }
    if (isInEncodingField) {
      encodingValue.write(
          bytes, from, Math.min(to - from, MAX_ENCODING_LENGTH - encodingValue.size()));
    }
    if (lookahead.size() == 0 && bodyOffset < 0) {
      out().write(bytes, from, to - from);
      return;
    }
    lookahead.write(bytes, from, to - from);
    if (lookahead.size() > MAX_LOOKAHEAD_OCTETS) {
      if (bodyOffset >= 0) {
        endHeader();
      }
      flushLookahead();
    }
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    if (encodingValue.size() < MAX_ENCODING_LENGTH
        && encodingValue.toString(StandardCharsets.ISO_8859_1).strip().equalsIgnoreCase("base64")) {
      bodyOffset = -1;
    }
    flushLookahead();
    out().write(bytes, from, to - from);
  }

  @Override
  void finishHeader() {
    if (lookahead.size() > 0) {
      // The message has no empty line, so the buffered lines are its only body.
      bodyOffset = 0;
      flushLookahead();
      return;
    }
    if (lastOctet != '\n') {
      out().writeBytes(CRLF);
    }
    out().writeBytes(CRLF);
  }

  /** Passes on the lookahead buffer, inserting an empty line where the body begins. */
  private void flushLookahead() {
    byte[] bytes = lookahead.toByteArray();
    int header = bodyOffset < 0 ? bytes.length : bodyOffset;
    receivedFieldOffsets.stream()
        .filter(start -> start < header)
        .forEach(start -> countHop(RECEIVED));
    receivedFieldOffsets.clear();
    out().write(bytes, 0, header);
    if (bodyOffset >= 0) {
      out().writeBytes(CRLF);
    }
    out().write(bytes, header, bytes.length - header);
    lookahead.reset();
    bodyOffset = -1;
  }
}
