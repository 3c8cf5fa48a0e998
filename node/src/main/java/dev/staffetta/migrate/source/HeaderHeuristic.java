package dev.staffetta.migrate.source;

import com.google.common.base.Splitter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Distinguishes the header of a message (RFC 5322 2.2) from other text that has colons. */
final class HeaderHeuristic {
  /** The highest score. */
  static final int CERTAIN = 3;

  private static final Pattern FIELD = Pattern.compile("([A-Za-z0-9][!-9;-~]*+)[ \\t]*:");
  private static final Pattern USUAL_NAME =
      Pattern.compile(
          "from|sender|to|b?cc|reply-to|date|subject|message-id|in-reply-to|references|received"
              + "|return-path|(delivered|envelope)-to|mime-version|status|dkim-signature"
              + "|authentication-results|(content|list|arc|resent|x)-.+");

  private HeaderHeuristic() {}

  /**
   * The number of usual fields with which the text begins, up to {@link #CERTAIN}. Several unusual
   * ones count as one.
   */
  static int score(String text) {
    Set<String> usual = new HashSet<>();
    int fields = 0;
    for (String line : Splitter.on('\n').split(text)) {
      Matcher field = FIELD.matcher(line);
      if (field.lookingAt()) {
        fields++;
        String name = field.group(1).toLowerCase(Locale.ROOT);
        if (USUAL_NAME.matcher(name).matches() && usual.add(name) && usual.size() == CERTAIN) {
          break;
        }
      } else if (fields == 0 || !(line.startsWith(" ") || line.startsWith("\t"))) {
        break;
      }
    }
    return Math.max(usual.size(), fields >= 3 ? 1 : 0);
  }
}
