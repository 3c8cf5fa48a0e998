package dev.staffetta.core.mime;

import java.util.Objects;
import java.util.Optional;

/**
 * The envelope and structure of a message, computed once on receipt and stored beside its content.
 * A stored summary is decoded lazily: a SEARCH needs the envelopes of a whole mailbox, and a FETCH
 * of headers needs only their end offsets.
 */
public final class MessageSummary {
  private static final byte[] NO_BYTES = {};

  private final long size;
  private final boolean hasAmbiguousFields;

  /** False if {@link #serialized} has the answer. */
  private final boolean isReceived;

  /** The serialized summary, from which the envelope and body are decoded on demand. */
  private final byte[] serialized;

  /** Null until first requested. The race is benign: concurrent threads decode equal values. */
  private MessageEnvelope envelope;

  /** Null until first requested, like the envelope. */
  private BodyPart body;

  MessageSummary(
      long size,
      MessageEnvelope envelope,
      BodyPart body,
      boolean hasAmbiguousFields,
      boolean isReceived) {
    this.hasAmbiguousFields = hasAmbiguousFields;
    this.isReceived = isReceived;
    this.size = size;
    this.serialized = NO_BYTES;
    this.envelope = envelope;
    this.body = body;
  }

  private MessageSummary(byte[] serialized) {
    this.hasAmbiguousFields = false;
    this.isReceived = false;
    this.size = MessageSummaryReader.size(serialized);
    this.serialized = serialized;
  }

  /** Size of the message, in bytes. */
  public long size() {
    return size;
  }

  public MessageEnvelope envelope() {
    MessageEnvelope cached = envelope;
    if (cached == null) {
      cached = MessageSummaryReader.envelope(serialized, true);
      envelope = cached;
    }
    return cached;
  }

  /** The envelope's subject. The addresses, which take most of the time, are not decoded for it. */
  public Optional<String> subject() {
    MessageEnvelope cached = envelope;
    return (cached == null ? MessageSummaryReader.envelope(serialized, false) : cached).subject();
  }

  /** The message as the outermost part, whose header is the message header. */
  public BodyPart body() {
    BodyPart cached = body;
    if (cached == null) {
      cached = MessageSummaryReader.body(serialized);
      body = cached;
    }
    return cached;
  }

  /** Size of the header in bytes, with the empty line that ends it. */
  public long headerSize() {
    BodyPart cached = body;
    return cached == null ? MessageSummaryReader.headerSize(serialized) : cached.headerSize();
  }

  /**
   * Returns the summary for this message after {@code bytes} of header were prepended, or removed
   * if negative. Those fields must not affect the envelope or structure.
   */
  public MessageSummary shifted(int bytes) {
    return bytes == 0
        ? this
        : new MessageSummary(
            size + bytes, envelope(), body().withLongerHeader(bytes), hasAmbiguousFields, false);
  }

  /**
   * Whether a mail client could find a file name or a part that this summary lacks, in a repeated
   * or oversized Content-Type or Content-Disposition field. This is not stored.
   */
  public boolean hasAmbiguousFields() {
    return hasAmbiguousFields;
  }

  /**
   * Whether this cluster delivered the message, so that its topmost trace fields are genuine. False
   * for a message that was uploaded, imported or changed.
   */
  public boolean isReceived() {
    return isReceived || MessageSummaryReader.isReceived(serialized);
  }

  /** Returns this summary with {@link #isReceived} set. It remains equal to this one. */
  public MessageSummary asReceived() {
    return new MessageSummary(size, envelope(), body(), hasAmbiguousFields, true);
  }

  /** Serializes the summary in a format that all later versions can read. */
  public byte[] toBytes() {
    return MessageSummaryWriter.write(this);
  }

  /**
   * Reads a summary written by {@link #toBytes} in this or any earlier version.
   *
   * @param serialized must not be modified afterwards
   * @throws IllegalArgumentException if the bytes are not a summary; damage inside the envelope or
   *     body is reported only when that is requested
   */
  public static MessageSummary fromBytes(byte[] serialized) {
    return new MessageSummary(serialized);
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
