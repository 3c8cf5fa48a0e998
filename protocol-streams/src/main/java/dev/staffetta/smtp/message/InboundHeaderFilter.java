package dev.staffetta.smtp.message;

import java.io.ByteArrayOutputStream;

/**
 * Processes the header of a message from another server. No octet is changed, and the only addition
 * is a missing empty line: before text that has no header, which would otherwise run into our trace
 * fields, and where a header breaks off without one.
 *
 * <p>An existing Return-Path is kept, below ours. RFC 5321 4.4 allows removing it, but the message
 * is to be passed on octet for octet.
 */
final class InboundHeaderFilter extends IncomingHeaderFilter {
  /**
   * A longer one behind a line that is no field is a header all the same, which somebody spoilt.
   */
  private static final int MAX_DOUBTFUL = 16 * 1024;

  private boolean isBegun;
  private byte lastOctet = '\n';

  /** What follows a line that is no field: header, if an empty line comes, else text. */
  private final ByteArrayOutputStream doubtful = new ByteArrayOutputStream();

  private boolean isDecided;

  InboundHeaderFilter(int maxReceivedFields) {
    super(maxReceivedFields);
  }

  @Override
  public void field(String name, byte[] bytes, int from, int to) {
    countHop(name);
    if (!isBegun && name.isEmpty()) {
      out().writeBytes(CRLF);
      endHeader();
      body(bytes, from, to);
    } else if (name.isEmpty() && !isDecided && doubtful.size() == 0) {
      doubtful.write(bytes, from, to - from);
    } else {
      more(bytes, from, to);
    }
    isBegun = true;
  }

  @Override
  public void more(byte[] bytes, int from, int to) {
    if (from < to) {
      lastOctet = bytes[to - 1];
    }
    if (doubtful.size() == 0) {
      out().write(bytes, from, to - from);
      return;
    }
    doubtful.write(bytes, from, to - from);
    if (doubtful.size() > MAX_DOUBTFUL) {
      takeDoubtful();
    }
  }

  private void takeDoubtful() {
    isDecided = true;
    out().writeBytes(doubtful.toByteArray());
    doubtful.reset();
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    takeDoubtful();
    out().write(bytes, from, to - from);
  }

  @Override
  void finishHeader() {
    if (doubtful.size() > 0) {
      out().writeBytes(CRLF);
      takeDoubtful();
      return;
    }
    if (lastOctet != '\n') {
      out().writeBytes(CRLF);
    }
    out().writeBytes(CRLF);
  }
}
