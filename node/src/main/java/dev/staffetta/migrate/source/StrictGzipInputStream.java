package dev.staffetta.migrate.source;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;

/**
 * Fails if anything but zero padding follows the last gzip member. {@link GZIPInputStream} takes
 * that for the end of the file, which would lose mail that was appended uncompressed.
 */
final class StrictGzipInputStream extends GZIPInputStream {
  /** The size of a gzip member's trailer (RFC 1952 2.3). */
  private static final int TRAILER_BYTES = 8;

  private final Compressed compressed;

  /** The offset after the bytes that the inflater has been given. */
  private long filledUntil;

  StrictGzipInputStream(InputStream in) throws IOException {
    this(new Compressed(in));
  }

  private StrictGzipInputStream(Compressed compressed) throws IOException {
    super(compressed);
    this.compressed = compressed;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    int count = super.read(bytes, from, length);
    if (count < 0) {
      long end = filledUntil - inf.getRemaining() + TRAILER_BYTES;
      compressed.transferTo(OutputStream.nullOutputStream());
      if (compressed.afterLastNonZero > end) {
        throw new IOException(
            "it has other data after its gzip data, from byte " + end + "; split the file there");
      }
    }
    return count;
  }

  @Override
  protected void fill() throws IOException {
    super.fill();
    filledUntil = compressed.position;
  }

  /** Tracks offsets in the compressed file. */
  private static final class Compressed extends InputStream {
    private final InputStream in;
    private long position;
    private long afterLastNonZero;

    Compressed(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = in.read(bytes, from, length);
      for (int i = 0; i < count; i++) {
        position++;
        afterLastNonZero = bytes[from + i] == 0 ? afterLastNonZero : position;
      }
      return count;
    }

    @Override
    public int available() throws IOException {
      return in.available();
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
