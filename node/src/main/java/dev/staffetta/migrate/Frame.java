package dev.staffetta.migrate;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Framing;
import org.apache.pekko.stream.scaladsl.Framing.FramingException;
import org.apache.pekko.util.ByteString;

/**
 * One piece of a stream of messages: a big-endian 32-bit length, then that many bytes, of which the
 * first is the letter of the type.
 */
public record Frame(Type type, ByteString payload) {
  public static final String MEDIA_TYPE = "application/octet-stream";

  /** The most bytes of a message that a sender puts into one frame. */
  public static final int DATA_BYTES = 64 * 1024;

  private static final int MAX_BYTES = 512 * 1024;

  /** What a frame holds. */
  public enum Type {
    /** Export: the {@link FolderInfo} of the messages that follow. */
    FOLDER('F'),
    /** The {@link MessageInfo} of a message that begins. */
    MESSAGE('M'),
    /** The next bytes of the message. */
    DATA('D'),
    /** The message is complete. */
    END('E'),
    /** The message could not be read, and is left out. */
    ABORT('A'),
    /** Import: a {@link MessageChange}. */
    CHANGE('C'),
    /** Export: the {@link DataFileInfo} of a file that begins; after all folders. */
    FILE('I'),
    /** Export: the next bytes of that file. */
    FILE_DATA('B'),
    /** Export: the total size of all messages, in decimal; the first frame. */
    TOTAL('T'),
    /** Export: nothing is missing; the last frame. */
    COMPLETE('Z');

    private final byte letter;

    Type(char letter) {
      this.letter = (byte) letter;
    }
  }

  public static Frame of(Type type) {
    return new Frame(type, ByteString.emptyByteString());
  }

  public static Frame json(Type type, Object value) {
    return new Frame(type, ByteString.fromArrayUnsafe(MigrationJson.write(value)));
  }

  public <T> T value(Class<T> valueType) {
    return MigrationJson.read(payload.toArrayUnsafe(), valueType);
  }

  public ByteString encode() {
    byte[] head = ByteBuffer.allocate(5).putInt(payload.size() + 1).put(type.letter).array();
    return ByteString.fromArrayUnsafe(head).concat(payload);
  }

  /** Splits a request's body. Fails with an IllegalArgumentException if it is malformed. */
  public static Flow<ByteString, Frame, NotUsed> decoder() {
    return Framing.lengthField(Integer.BYTES, 0, MAX_BYTES, ByteOrder.BIG_ENDIAN)
        .mapError(
            FramingException.class,
            e -> new IllegalArgumentException("bad request: a frame is truncated or too large", e))
        .map(bytes -> decode(bytes.drop(Integer.BYTES)));
  }

  /** Reads the next frame, and blocks for it. */
  public static Frame read(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 1 || length > MAX_BYTES) {
      throw new IOException("a frame of " + length + " bytes");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return decode(ByteString.fromArrayUnsafe(bytes));
  }

  private static Frame decode(ByteString bytes) {
    for (Type type : Type.values()) {
      if (!bytes.isEmpty() && type.letter == bytes.apply(0)) {
        return new Frame(type, bytes.drop(1));
      }
    }
    throw new IllegalArgumentException("bad request: a frame has an unknown type");
  }
}
