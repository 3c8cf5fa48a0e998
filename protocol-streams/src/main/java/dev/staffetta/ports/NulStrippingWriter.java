package dev.staffetta.ports;

import dev.staffetta.mime.OctetSearch;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * A spool writer that strips NUL octets from a message. An IMAP literal cannot contain them (RFC
 * 9051 9, CHAR8), and every protocol must return the same message (RFC 8621 4.8).
 */
record NulStrippingWriter(Spool.Writer all) implements Spool.Writer {
  @Override
  public CompletionStage<Void> append(ByteString chunk) {
    if (!hasNul(chunk)) {
      return all.append(chunk);
    }
    ByteString left = withoutNul(chunk.toArrayUnsafe());
    return left.isEmpty() ? CompletableFuture.completedStage(null) : all.append(left);
  }

  private static boolean hasNul(ByteString chunk) {
    for (ByteBuffer part : chunk.getByteBuffers()) {
      if (OctetSearch.contains('\0', part)) {
        return true;
      }
    }
    return false;
  }

  private static ByteString withoutNul(byte[] octets) {
    byte[] left = new byte[octets.length];
    int size = 0;
    for (byte octet : octets) {
      if (octet != 0) {
        left[size++] = octet;
      }
    }
    return ByteString.fromArrayUnsafe(left, 0, size);
  }

  @Override
  public long size() {
    return all.size();
  }

  @Override
  public CompletionStage<SpooledMessage> finish() {
    return all.finish();
  }

  @Override
  public void discard() {
    all.discard();
  }
}
