package dev.staffetta.dmarc.report;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A stream that fails when it exceeds a size limit, since a small compressed input can expand to a
 * large one.
 */
final class SizeLimitedInputStream extends FilterInputStream {
  private long remainingBytes;

  SizeLimitedInputStream(InputStream in, long maxBytes) {
    super(in);
    this.remainingBytes = maxBytes;
  }

  @Override
  public int read() throws IOException {
    int octet = super.read();
    return octet < 0 ? octet : count(1, octet);
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    int read = super.read(bytes, from, length);
    return read < 0 ? read : count(read, read);
  }

  private int count(int read, int result) throws IOException {
    remainingBytes -= read;
    if (remainingBytes < 0) {
      throw new IOException("the report is too large");
    }
    return result;
  }
}
