package dev.staffetta.fulltext;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;

/**
 * One text field, such as the subject, of every message in an index block. All values are searched
 * as a single string.
 */
final class TextColumn {
  /** Where the text of each mail ends. */
  private final int[] ends;

  private final String octets;

  private TextColumn(int[] ends, String octets) {
    this.ends = ends;
    this.octets = octets;
  }

  /** The column of these texts, which {@link #read} reads. */
  static byte[] write(List<String> texts) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    StringBuilder all = new StringBuilder();
    for (String text : texts) {
      all.append(Utf8Octets.of(text));
      out.writeInt(all.length());
    }
    out.write(all.toString().getBytes(StandardCharsets.ISO_8859_1));
    return out.toByteArray();
  }

  static TextColumn read(ByteBuffer written, int mails) {
    int[] ends = new int[mails];
    written.duplicate().asIntBuffer().get(ends);
    byte[] octets = new byte[written.remaining() - mails * Integer.BYTES];
    written.duplicate().position(written.position() + mails * Integer.BYTES).get(octets);
    return new TextColumn(ends, new String(octets, StandardCharsets.ISO_8859_1));
  }

  /** Marks the mails whose text has these octets in it. */
  void find(String wanted, BitSet found) {
    if (wanted.isEmpty()) {
      found.set(0, ends.length);
      return;
    }
    int mail = 0;
    int at = octets.indexOf(wanted);
    while (at >= 0) {
      while (ends[mail] <= at) {
        mail++;
      }
      boolean isWhole = at + wanted.length() <= ends[mail];
      found.set(mail, found.get(mail) || isWhole);
      at = octets.indexOf(wanted, isWhole ? ends[mail] : at + 1);
    }
  }

  String get(int mail) {
    return Utf8Octets.text(octets.substring(mail == 0 ? 0 : ends[mail - 1], ends[mail]));
  }
}
