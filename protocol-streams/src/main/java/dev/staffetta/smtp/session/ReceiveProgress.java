package dev.staffetta.smtp.session;

import org.apache.pekko.util.ByteString;

/**
 * The progress of a message that is being received.
 *
 * @param id identifies the message in this server's log and in its Received field
 * @param octets the number received so far, excluding the added trace fields
 * @param afterCr whether the last octet was a CR
 */
record ReceiveProgress(String id, long octets, boolean afterCr) {
  ReceiveProgress(String id) {
    this(id, 0, false);
  }

  /** Returns the progress after receiving more octets. */
  ReceiveProgress after(ByteString more) {
    return new ReceiveProgress(id, octets + more.length(), more.last() == '\r');
  }
}
