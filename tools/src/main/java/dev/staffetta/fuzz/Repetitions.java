package dev.staffetta.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Expands the marks by which a short input stands for a long one. Mutation alone rarely repeats a
 * slice thousands of times, which is what quadratic loops and recursion need to show.
 *
 * <ul>
 *   <li><code>~{3:ab}~</code> is {@code ababab}.
 *   <li><code>~{3,2:abc</code> repeats the next two bytes: {@code abababc}. One mutation inserts
 *       it.
 *   <li>In a repeated slice, {@code ~#} is the number of the repetition, from 0, and {@code ~+} the
 *       next number.
 * </ul>
 */
final class Repetitions {
  /** Repeating stops at this size. */
  static final int MAX_SIZE_IN_BYTES = 1024 * 1024;

  private static final Pattern MARK = Pattern.compile("~\\{([0-9]{1,7})(?:,([0-9]{1,4}))?:");
  private static final String END = "}~";

  private Repetitions() {}

  static ByteString expand(byte[] input) {
    String text = new String(input, StandardCharsets.ISO_8859_1);
    StringBuilder expanded = new StringBuilder();
    Matcher mark = MARK.matcher(text);
    int done = 0;
    while (mark.find(done)) {
      expanded.append(text, done, mark.start());
      int end;
      if (mark.group(2) == null) {
        int closing = text.indexOf(END, mark.end());
        end = closing < 0 ? text.length() : closing;
        done = Math.min(text.length(), end + END.length());
      } else {
        end = Math.min(text.length(), mark.end() + Integer.parseInt(mark.group(2)));
        done = end;
      }
      repeat(text.substring(mark.end(), end), Integer.parseInt(mark.group(1)), expanded);
    }
    return Inputs.bytes(expanded.append(text, done, text.length()).toString());
  }

  private static void repeat(String slice, int count, StringBuilder to) {
    boolean isNumbered = slice.contains("~#") || slice.contains("~+");
    for (int i = 0; i < count && !slice.isEmpty() && to.length() < MAX_SIZE_IN_BYTES; i++) {
      to.append(
          isNumbered
              ? slice.replace("~#", Integer.toString(i)).replace("~+", Integer.toString(i + 1))
              : slice);
    }
  }
}
