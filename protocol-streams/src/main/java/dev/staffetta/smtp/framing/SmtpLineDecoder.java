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

  private final int maxLineInOctets;
  private byte[] line = new byte[INITIAL_CAPACITY];
  private int lineLength;

  /** The last octet was a CR, which is not in {@link #line}. */
  private boolean afterCr;

  /** The current line is invalid, and is skipped up to its end. */
  private boolean isSkippingLine;

  SmtpLineDecoder(int maxLineInOctets) {
    this.maxLineInOctets = maxLineInOctets;
  }

  @Override
  public Optional<SmtpFrame> decode(SmtpInputBuffer input) {
    while (input.advance()) {
      while (input.position < input.end) {
        byte octet = input.octets[input.position++];
        if (octet == '\n' && afterCr) {
          boolean isValid = !isSkippingLine;
          ByteString text = isValid ? ByteString.fromArray(line, 0, lineLength) : null;
          clear();
          if (isValid) {
            return Optional.of(new SmtpFrame.Line(text));
          }
          continue;
        }
        if (!isSkippingLine && (octet == '\n' || afterCr)) {
          return rejectLine(Reason.BARE_CR_OR_LF, octet);
        }
        afterCr = octet == '\r';
        if (isSkippingLine || afterCr) {
          continue;
        }
        if (lineLength == maxLineInOctets) {
          return rejectLine(Reason.TOO_LONG, octet);
        }
        if (lineLength == line.length) {
          line = Arrays.copyOf(line, Math.min(maxLineInOctets, 2 * lineLength));
        }
        line[lineLength++] = octet;
      }
    }
    return Optional.empty();
  }

  private Optional<SmtpFrame> rejectLine(Reason reason, byte octet) {
    isSkippingLine = true;
    afterCr = octet == '\r';
    return Optional.of(new BadLine(reason));
  }

  void clear() {
    if (line.length > INITIAL_CAPACITY) {
      line = new byte[INITIAL_CAPACITY];
    }
    lineLength = 0;
    afterCr = false;
    isSkippingLine = false;
  }
}
