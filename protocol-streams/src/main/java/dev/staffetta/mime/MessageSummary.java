package dev.staffetta.mime;

import java.util.Objects;

/**
 * The envelope and structure of a message, computed once on receipt and stored beside its content.
 * A stored summary is decoded lazily: a SEARCH needs the envelopes of a whole mailbox, and a FETCH
 * of headers needs only their end offsets.
 */
public final class MessageSummary {
  private static final byte[] NOTHING = {};

  private final long size;

  /** Where to read what is still null. */
  private final byte[] stored;

  /** Null until somebody asks. Any thread may be the first, and several: they read the same. */
  private MessageEnvelope envelope;

  /** As the envelope. */
  private BodyPart body;

  /**
   * @param size of the message, in bytes
   * @param envelope of its header
   * @param body the message as the outermost part: its header is the message's
   */
  public MessageSummary(long size, MessageEnvelope envelope, BodyPart body) {
    this.size = size;
    this.stored = NOTHING;
    this.envelope = envelope;
    this.body = body;
  }

  private MessageSummary(byte[] stored) {
    this.size = MessageSummaryReader.size(stored);
    this.stored = stored;
  }

  /** Size of the message, in bytes. */
  public long size() {
    return size;
  }

  /** Of its header. */
  public MessageEnvelope envelope() {
    MessageEnvelope known = envelope;
    if (known == null) {
      known = MessageSummaryReader.envelope(stored);
      envelope = known;
    }
    return known;
  }

  /** The message as the outermost part: its header is the message's. */
  public BodyPart body() {
    BodyPart known = body;
    if (known == null) {
      known = MessageSummaryReader.body(stored);
      body = known;
    }
    return known;
  }

  /** Size of the header in bytes, with the empty line that ends it. */
  public long headerSize() {
    BodyPart known = body;
    return known == null ? MessageSummaryReader.headerSize(stored) : known.headerSize();
  }

  /**
   * Of the same message with so many bytes of header more at its start, or, below 0, fewer: fields
   * that tell nothing of its envelope and structure.
   */
  public MessageSummary shifted(int bytes) {
    return bytes == 0
        ? this
        : new MessageSummary(size + bytes, envelope(), body().withLongerHeader(bytes));
  }

  /** Its stored form; every later version reads it. */
  public byte[] toBytes() {
    return MessageSummaryWriter.write(this);
  }

  /**
   * Reads what {@link #toBytes} wrote, now or in any version before.
   *
   * @param stored not to be changed afterwards
   * @throws IllegalArgumentException if it is nothing that {@link #toBytes} ever wrote; if only
   *     something within it is not, who asks for that gets the exception
   */
  public static MessageSummary fromBytes(byte[] stored) {
    return new MessageSummary(stored);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MessageSummary summary
        && size == summary.size
        && envelope().equals(summary.envelope())
        && body().equals(summary.body());
  }

  @Override
  public int hashCode() {
    return Objects.hash(size, envelope(), body());
  }

  @Override
  public String toString() {
    return "MessageSummary[size=" + size + ", envelope=" + envelope() + ", body=" + body() + "]";
  }
}
