package dev.staffetta.imap.fetch;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A number behind a fixed text, for responses in which it rises by little from each to the next.
 * Its digits are counted up in place, which spares the divisions. Used by one thread.
 */
final class RunningNumber {
  private static final int MAX_DIGITS = 19;

  private final int firstDigit;
  private final byte[] written;
  private int end;
  private long value;

  RunningNumber(String prefix) {
    this.firstDigit = prefix.length();
    this.written =
        Arrays.copyOf(prefix.getBytes(StandardCharsets.US_ASCII), firstDigit + MAX_DIGITS);
    reset(0);
  }

  /** The most bytes that {@link #write} writes. */
  int maxLength() {
    return written.length;
  }

  /** Writes the text and a number of at least 0; returns the offset after them. */
  int write(long number, byte[] out, int offset) {
    long step = number - value;
    value = number;
    if (step < 0 || step > 9) {
      reset(number);
    } else {
      int at = end - 1;
      int digit = written[at] + (int) step;
      while (digit > '9' && at > firstDigit) {
        written[at--] = (byte) (digit - 10);
        digit = written[at] + 1;
      }
      written[at] = (byte) digit;
      if (digit > '9') {
        reset(number);
      }
    }
    System.arraycopy(written, 0, out, offset, end);
    return offset + end;
  }

  private void reset(long number) {
    byte[] digits = Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(digits, 0, written, firstDigit, digits.length);
    end = firstDigit + digits.length;
  }
}
