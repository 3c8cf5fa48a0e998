package dev.staffetta.smtp.session;

import org.apache.pekko.util.ByteString;

/**
 * The progress of a message that is being received.
 *
 * @param id names the message in this server's log and in its Received field
 * @param octets received, without our trace fields
 * @param afterCr whether the last one was a CR
 */
record ReceiveProgress(String id, long octets, boolean afterCr) {
  ReceiveProgress(String id) {
    this(id, 0, false);
  }

  /** After some more octets. */
  ReceiveProgress after(ByteString more) {
    return new ReceiveProgress(id, octets + more.length(), more.last() == '\r');
  }
}
