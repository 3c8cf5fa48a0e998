package dev.staffetta.spam;

import dev.staffetta.config.Unicode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects HTML text that is meant for filters and hidden from users: not displayed, too small, or
 * in the background colour. Not thread-safe; one instance per text.
 */
final class HiddenTextDetector {
  private static final Pattern STYLE =
      Pattern.compile(
          "display:none|visibility:hidden|mso-hide:all"
              + "|(?:font-size|opacity|max-height|line-height):0*(?:\\.0+)?(?:px|pt|em|%|[;!]|$)"
              + "|font-size:0*1(?:px|pt)");

  private static final Pattern COLOR = Pattern.compile("(?:^|;)color:([^;!]+)");
  private static final Pattern BACKGROUND = Pattern.compile("background(?:-color)?:([^;!]+)");

  /** Elements without an end tag. */
  private static final Set<String> EMPTY =
      Set.of(
          "area",
          "base",
          "basefont",
          "br",
          "col",
          "embed",
          "hr",
          "img",
          "input",
          "link",
          "meta",
          "param",
          "source",
          "track",
          "wbr");

  /** Elements that the next one of their name ends, where nothing else does. */
  private static final Set<String> SIBLINGS =
      Set.of("dd", "dt", "li", "option", "p", "td", "th", "tr");

  private static final Map<String, String> NAMES =
      Map.of("white", "ffffff", "black", "000000", "#fff", "ffffff", "#000", "000000");

  /** Of the page; until its body says another. */
  private String page = "ffffff";

  /** Whether something lies between text and page that has a colour of its own. */
  private boolean isCovered;

  /** The outermost hidden element, and how many of its name are open; 0: none is. */
  private String element = "";

  private int open;

  boolean isHidden() {
    return open > 0;
  }

  void accept(HtmlTag tag) {
    if (open > 0 && tag.name().equals(element)) {
      if (tag.isEnd()) {
        open--;
        return;
      } else if (!SIBLINGS.contains(element)) {
        open++;
        return;
      }
      open = 0;
    }
    if (open == 0 && !tag.isEnd() && !EMPTY.contains(tag.name()) && hides(tag)) {
      element = tag.name();
      open = 1;
    }
  }

  private boolean hides(HtmlTag tag) {
    if (tag.attributes().isEmpty()) {
      return false;
    }
    String style = Unicode.toLowerCase(tag.attribute("style").orElse("").replaceAll("\\s", ""));
    Optional<String> background =
        tag.attribute("bgcolor").or(() -> found(BACKGROUND, style)).map(HiddenTextDetector::color);
    if (tag.name().equals("body")) {
      page = background.orElse(page);
      return false;
    }
    isCovered |= background.isPresent() || tag.attribute("background").isPresent();
    Optional<String> color =
        tag.attribute("color").or(() -> found(COLOR, style)).map(HiddenTextDetector::color);
    return tag.attribute("hidden").isPresent()
        || STYLE.matcher(style).find()
        || (color.isPresent()
            && (background.isPresent()
                ? color.equals(background)
                : !isCovered && color.get().equals(page)));
  }

  private static Optional<String> found(Pattern pattern, String style) {
    Matcher matcher = pattern.matcher(style);
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  private static String color(String written) {
    String lower = Unicode.toLowerCase(written.strip());
    String known = NAMES.getOrDefault(lower, lower);
    return known.startsWith("#") ? known.substring(1) : known;
  }
}
