package dev.staffetta.smtp.message;

import dev.staffetta.config.DomainName;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.smtp.grammar.PathGrammar;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Finds addresses within a display name, which some mail clients show in place of the real address.
 */
final class ShownAddresses {
  /** A name that has more shows none of them. */
  private static final int MOST = 10;

  private ShownAddresses() {}

  /** All in a text; a full-width {@code ＠} is as good as any other. */
  static List<MailAddress> in(String name) {
    String text = Normalizer.normalize(name, Normalizer.Form.NFKC).replaceAll("\\p{C}+", "");
    List<MailAddress> found = new ArrayList<>();
    int end = 0;
    for (int at = text.indexOf('@'); at >= 0 && found.size() < MOST; at = text.indexOf('@', end)) {
      int start = at;
      while (start > end && isPart(text.charAt(start - 1), PathGrammar::isAtext)) {
        start--;
      }
      end = at + 1;
      while (end < text.length() && isPart(text.charAt(end), ShownAddresses::isInDomain)) {
        end++;
      }
      String domain = text.substring(at + 1, end).replaceAll("^[.]+|[.]+$", "");
      if (start < at && !domain.isEmpty()) {
        found.add(new MailAddress(text.substring(start, at), DomainName.of(domain)));
      }
    }
    return found;
  }

  private static boolean isPart(char c, IntPredicate others) {
    return c == '.' || others.test(c);
  }

  private static boolean isInDomain(int c) {
    return Character.isLetterOrDigit(c) || c == '-' || c == '_';
  }
}
