package dev.staffetta.fulltext;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Maps the words of an index block to the messages that contain them. The words form one text, a
 * line each, which is searched for substrings; their posting lists follow in the same order.
 */
final class InvertedIndex {
  /** Of so many words the place is noted; to those between one counts. */
  private static final int GROUP = 32;

  private final ByteBuffer written;
  private final int groups;
  private final String words;
  private final int mailsFrom;

  private InvertedIndex(ByteBuffer written) {
    this.written = written;
    this.groups = written.getInt(0);
    byte[] text = new byte[written.getInt(Integer.BYTES)];
    int from = 2 * Integer.BYTES * (1 + groups);
    written.duplicate().position(from).get(text);
    this.words = new String(text, StandardCharsets.ISO_8859_1);
    this.mailsFrom = from + text.length;
  }

  /** Reads what a {@link Writer} wrote, which begins at 0. */
  static InvertedIndex read(ByteBuffer written) {
    return new InvertedIndex(written);
  }

  /** Marks the mails that have a word with this in it; a line end is where the word ends. */
  void find(String pattern, BitSet found) {
    Cursor cursor = new Cursor();
    int inWord = pattern.charAt(0) == '\n' ? 1 : 0;
    int at = words.indexOf(pattern);
    while (at >= 0) {
      at = words.indexOf(pattern, cursor.mark(at + inWord, found));
    }
  }

  /** Goes through the words, and through their mails with them. */
  private final class Cursor {
    private int word = 1;
    private int mails = mailsFrom;

    /** Marks the mails of the word in which a char lies, and tells where the word ends. */
    int mark(int at, BitSet found) {
      jump(at);
      int end = words.indexOf('\n', word);
      while (end < at) {
        word = end + 1;
        int size = varint();
        mails += size;
        end = words.indexOf('\n', word);
      }
      int size = varint();
      int last = mails + size;
      int mail = -1;
      while (mails < last) {
        mail += varint();
        found.set(mail);
      }
      word = end + 1;
      return end;
    }

    /** To the last noted place that is not behind a char, if it is ahead. */
    private void jump(int at) {
      int low = 0;
      int high = groups - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        if (noted(middle, 0) <= at) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      if (noted(low, 0) > word) {
        word = noted(low, 0);
        mails = mailsFrom + noted(low, 1);
      }
    }

    private int noted(int group, int number) {
      return written.getInt(Integer.BYTES * (2 * (1 + group) + number));
    }

    private int varint() {
      int number = 0;
      for (int shift = 0; ; shift += 7) {
        byte next = written.get(mails++);
        number |= (next & 0x7F) << shift;
        if (next >= 0) {
          return number;
        }
      }
    }
  }

  /** Gathers the words of mails, of one after the other. */
  static final class Writer {
    private final Map<String, PostingList> words = new HashMap<>();

    /** The mails of a word, as the gaps between their numbers. */
    private static final class PostingList {
      private byte[] gaps = new byte[2];
      private int size;
      private int last = -1;
    }

    /**
     * @param mail no lower than the one before
     */
    void add(int mail, String word) {
      PostingList mails = words.computeIfAbsent(word, unmet -> new PostingList());
      if (mail > mails.last) {
        if (mails.size + Integer.BYTES + 1 > mails.gaps.length) {
          mails.gaps = Arrays.copyOf(mails.gaps, mails.size * 2 + Integer.BYTES + 1);
        }
        mails.size += varint(mail - mails.last, mails.gaps, mails.size);
        mails.last = mail;
      }
    }

    /** How many different words there are. */
    int size() {
      return words.size();
    }

    private static int varint(int number, byte[] to, int at) {
      int end = at;
      int rest = number;
      for (; rest > 0x7F; rest >>>= 7) {
        to[end++] = (byte) (rest | 0x80);
      }
      to[end++] = (byte) rest;
      return end - at;
    }

    byte[] toBytes() {
      ByteArrayDataOutput places = ByteStreams.newDataOutput();
      ByteArrayDataOutput mails = ByteStreams.newDataOutput();
      StringBuilder text = new StringBuilder("\n");
      byte[] size = new byte[Integer.BYTES + 1];
      int number = 0;
      int mailsSize = 0;
      for (Map.Entry<String, PostingList> word : words.entrySet()) {
        if (number++ % GROUP == 0) {
          places.writeInt(text.length());
          places.writeInt(mailsSize);
        }
        text.append(word.getKey()).append('\n');
        int sizeSize = varint(word.getValue().size, size, 0);
        mails.write(size, 0, sizeSize);
        mails.write(word.getValue().gaps, 0, word.getValue().size);
        mailsSize += sizeSize + word.getValue().size;
      }
      ByteArrayDataOutput all = ByteStreams.newDataOutput();
      all.writeInt((number + GROUP - 1) / GROUP);
      all.writeInt(text.length());
      all.write(places.toByteArray());
      all.write(text.toString().getBytes(StandardCharsets.ISO_8859_1));
      all.write(mails.toByteArray());
      return all.toByteArray();
    }
  }
}
