package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.model.MessageCursor;
import dev.staffetta.model.SystemFlags;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.apache.pekko.util.ByteString;

/**
 * The responses to a FETCH of nothing but UID and FLAGS, which clients ask of a whole mailbox when
 * they open it. A response is a few array copies, so that it is fast before the JIT has optimized
 * it. Used by one thread.
 */
final class FlagResponses implements Iterator<ByteString> {
  private static final int CHUNK_BYTES = 64 * 1024;

  /** Small requests get a buffer of so much for each response, not a whole chunk. */
  private static final int USUAL_RESPONSE_BYTES = 64;

  private static final int RECENT = 1 << SystemFlags.SYSTEM_FLAGS;
  private static final byte[] END = {')', '\r', '\n'};

  private static final List<List<Attribute>> ITEMS =
      List.of(
          List.of(Attribute.UID, Attribute.FLAGS),
          List.of(Attribute.FLAGS, Attribute.UID),
          List.of(Attribute.FLAGS));

  private final FetchRequest request;
  private final List<Integer> numbers;
  private final MessageCursor message;
  private final FetchAttributeWriter attributes;
  private final boolean isUidFirst;
  private final boolean isUidLast;
  private final RunningNumber start = new RunningNumber("* ");
  private final RunningNumber uid;

  /** By system flags and {@link #RECENT}, for messages without keywords; filled when needed. */
  private final byte[][] flagItems = new byte[2 * RECENT][];

  /** The index in {@link #numbers} of the next response. */
  private int next;

  private byte[] buffer = new byte[0];
  private int size;

  FlagResponses(FetchRequest request) {
    this.request = request;
    this.numbers = request.sequenceNumbers();
    this.message = new MessageCursor(request.table());
    this.attributes = new FetchAttributeWriter(request.recent(), false);
    this.isUidFirst = request.items().get(0) == Attribute.UID;
    this.isUidLast = !isUidFirst && request.items().size() > 1;
    this.uid = new RunningNumber(isUidFirst ? " FETCH (UID " : " UID ");
  }

  static boolean canAnswer(FetchRequest request) {
    return !request.isUidOnly() && ITEMS.stream().anyMatch(request.items()::equals);
  }

  @Override
  public boolean hasNext() {
    return next < numbers.size();
  }

  @Override
  public ByteString next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    int count = numbers.size();
    buffer = new byte[(int) Math.min(CHUNK_BYTES, (count - next + 1L) * USUAL_RESPONSE_BYTES)];
    size = 0;
    while (next < count) {
      int run = runLength(count);
      int written = writeRun(numbers.get(next), run);
      next += written;
      if (written < run) {
        break;
      }
    }
    return ByteString.fromArrayUnsafe(buffer, 0, size);
  }

  /** How many of the next sequence numbers, at least, follow each other without a gap. */
  private int runLength(int count) {
    int first = numbers.get(next);
    int length = 1;
    while (length < CHUNK_BYTES / USUAL_RESPONSE_BYTES
        && next + 2 * length <= count
        && numbers.get(next + 2 * length - 1) == first + 2 * length - 1) {
      length *= 2;
    }
    return length;
  }

  /** Returns how many there was room for. */
  private int writeRun(int first, int count) {
    int written = 0;
    while (written < count && write(first + written)) {
      written++;
    }
    return written;
  }

  /** False if the chunk is full. */
  private boolean write(int sequenceNumber) {
    message.moveTo(sequenceNumber);
    long messageUid = message.uid();
    byte[] flags = flagItem(messageUid);
    int most = start.maxLength() + uid.maxLength() + flags.length + END.length;
    if (size + most > buffer.length) {
      if (size > 0) {
        return false;
      }
      buffer = new byte[most];
    }
    int at = start.write(sequenceNumber, buffer, size);
    if (isUidFirst) {
      at = uid.write(messageUid, buffer, at);
    }
    System.arraycopy(flags, 0, buffer, at, flags.length);
    at += flags.length;
    if (isUidLast) {
      at = uid.write(messageUid, buffer, at);
      System.arraycopy(END, 0, buffer, at, END.length);
      at += END.length;
    }
    size = at;
    return true;
  }

  private byte[] flagItem(long messageUid) {
    if (!message.keywords().isEmpty()) {
      return newFlagItem();
    }
    int index = (int) message.flags() & (RECENT - 1);
    if (request.recent().contains(messageUid)) {
      index += RECENT;
    }
    byte[] item = flagItems[index];
    if (item == null) {
      item = newFlagItem();
      flagItems[index] = item;
    }
    return item;
  }

  /** The item with all fixed text around it. */
  private byte[] newFlagItem() {
    ImapResponseWriter out = new ImapResponseWriter(USUAL_RESPONSE_BYTES);
    out.ascii(isUidFirst ? " FLAGS " : " FETCH (FLAGS ");
    attributes.write(out, Attribute.FLAGS, message);
    return (isUidLast ? out : out.bytes(END)).take();
  }
}
