package dev.staffetta.imap.fetch;

import dev.staffetta.mime.TransferDecoder;
import dev.staffetta.wire.NulReplacer;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Extracts the header or the text of a message that is transfer-encoded in a part's body, so that
 * the result matches what the envelope in BODYSTRUCTURE was read from (RFC 6532 3.7). Used by one
 * thread, for one part.
 */
final class EncodedMessageExtractor implements ByteTransform {
  private final TransferDecoder decoder;
  private final boolean isHeaderWanted;

  /** What is done with the header besides. */
  private final Optional<ByteTransform> filter;

  private boolean isBehindHeader;

  /** Octets of the current line of the header so far, and the last of them. */
  private int lineLength;

  private byte last;

  EncodedMessageExtractor(
      TransferDecoder decoder, boolean isHeaderWanted, Optional<ByteTransform> filter) {
    this.decoder = decoder;
    this.isHeaderWanted = isHeaderWanted;
    this.filter = filter;
  }

  @Override
  public ByteString offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    return wanted(decoder.decode(bytes, 0, bytes.length));
  }

  @Override
  public ByteString finish() {
    return wanted(decoder.finish())
        .concat(filter.map(ByteTransform::finish).orElse(ByteString.emptyByteString()));
  }

  private ByteString wanted(byte[] decoded) {
    int end = endOfHeader(decoded);
    int from = isHeaderWanted ? 0 : end;
    int to = isHeaderWanted ? end : decoded.length;
    // What was encoded may have had any octet.
    ByteString text = NulReplacer.withoutNul(ByteString.fromArrayUnsafe(decoded, from, to - from));
    return filter.isEmpty() || text.isEmpty() ? text : filter.get().offer(text);
  }

  /** How many of these octets belong to the header, with the empty line that ends it. */
  private int endOfHeader(byte[] decoded) {
    for (int i = 0; i < decoded.length && !isBehindHeader; i++) {
      if (decoded[i] != '\n') {
        lineLength++;
        last = decoded[i];
      } else if (lineLength == 0 || (lineLength == 1 && last == '\r')) {
        isBehindHeader = true;
        return i + 1;
      } else {
        lineLength = 0;
      }
    }
    return isBehindHeader ? 0 : decoded.length;
  }
}
