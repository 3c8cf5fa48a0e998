package dev.staffetta.imap.fetch;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes a fixed prefix and a number that rises only slightly from one response to the next. The
 * digits are incremented in place, which avoids divisions. Used by one thread.
 */
final class RunningNumber {
  private static final int MAX_DIGITS = 19;

  private final int firstDigitOffset;
  private final byte[] encoded;
  private int encodedLength;
  private long lastNumber;

  RunningNumber(String prefix) {
    this.firstDigitOffset = prefix.length();
    this.encoded =
        Arrays.copyOf(prefix.getBytes(StandardCharsets.US_ASCII), firstDigitOffset + MAX_DIGITS);
    reset(0);
  }

  /** The maximum number of bytes that {@link #write} writes. */
  int maxLength() {
    return encoded.length;
  }

  /** Writes the prefix and a non-negative number; returns the offset after them. */
  int write(long number, byte[] out, int offset) {
    long step = number - lastNumber;
    lastNumber = number;
    if (step < 0 || step > 9) {
      reset(number);
    } else {
      int at = encodedLength - 1;
      int digit = encoded[at] + (int) step;
      while (digit > '9' && at > firstDigitOffset) {
        encoded[at--] = (byte) (digit - 10);
        digit = encoded[at] + 1;
      }
      encoded[at] = (byte) digit;
      if (digit > '9') {
        reset(number);
      }
    }
    System.arraycopy(encoded, 0, out, offset, encodedLength);
    return offset + encodedLength;
  }

  private void reset(long number) {
    byte[] digits = Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(digits, 0, encoded, firstDigitOffset, digits.length);
    encodedLength = firstDigitOffset + digits.length;
  }
}
