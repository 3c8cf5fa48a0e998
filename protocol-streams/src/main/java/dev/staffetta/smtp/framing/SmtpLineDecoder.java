package dev.staffetta.smtp.framing;

import dev.staffetta.smtp.framing.SmtpFrame.BadLine;
import dev.staffetta.smtp.framing.SmtpFrame.BadLine.Reason;
import java.util.Arrays;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Frames lines. Buffers at most one, of limited length.
 *
 * <p>An invalid line is reported immediately rather than at its end, so that a client that ends
 * lines with a bare LF learns why nothing happens.
 */
final class SmtpLineDecoder implements SmtpFramer.FrameDecoder {
  private static final int INITIAL_CAPACITY = 256;

  private final int maxLine;
  private byte[] line = new byte[INITIAL_CAPACITY];
  private int length;

  /** The last octet was a CR, which is not in {@link #line}. */
  private boolean afterCr;

  /** The line at hand had a fault; nothing more of it matters but its end. */
  private boolean skipping;

  SmtpLineDecoder(int maxLine) {
    this.maxLine = maxLine;
  }

  @Override
  public Optional<SmtpFrame> decode(SmtpInputBuffer input) {
    while (input.advance()) {
      while (input.position < input.end) {
        byte octet = input.octets[input.position++];
        if (octet == '\n' && afterCr) {
          boolean whole = !skipping;
          ByteString text = whole ? ByteString.fromArray(line, 0, length) : null;
          clear();
          if (whole) {
            return Optional.of(new SmtpFrame.Line(text));
          }
          continue;
        }
        if (!skipping && (octet == '\n' || afterCr)) {
          return fault(Reason.BARE_CR_OR_LF, octet);
        }
        afterCr = octet == '\r';
        if (skipping || afterCr) {
          continue;
        }
        if (length == maxLine) {
          return fault(Reason.TOO_LONG, octet);
        }
        if (length == line.length) {
          line = Arrays.copyOf(line, Math.min(maxLine, 2 * length));
        }
        line[length++] = octet;
      }
    }
    return Optional.empty();
  }

  private Optional<SmtpFrame> fault(Reason fault, byte octet) {
    skipping = true;
    afterCr = octet == '\r';
    return Optional.of(new BadLine(fault));
  }

  void clear() {
    if (line.length > INITIAL_CAPACITY) {
      line = new byte[INITIAL_CAPACITY];
    }
    length = 0;
    afterCr = false;
    skipping = false;
  }
}
