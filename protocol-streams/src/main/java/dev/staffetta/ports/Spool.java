package dev.staffetta.ports;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * Temporary storage for a message between its first received byte and its delivery to a mailbox: in
 * memory if small, on the node's disk if large. It gives no durability guarantee.
 */
public interface Spool {
  /** Starts a message, or any other file, of which every octet is kept. */
  Writer open();

  /** Starts a mail that somebody else wrote: by every way in it is taken without NUL. */
  default Writer openMail() {
    return new NulStrippingWriter(open());
  }

  /**
   * Takes one message, chunk by chunk. One call at a time: the next after the last one's answer.
   */
  interface Writer {
    /** Takes a chunk; the answer says that the next may come. */
    CompletionStage<Void> append(ByteString chunk);

    /** Bytes taken so far. */
    long size();

    /** The message is whole: its structure is known now. */
    CompletionStage<SpooledMessage> finish();

    /** Gives up; frees what was taken. May be called at any time, twice, and after finish. */
    void discard();
  }
}
