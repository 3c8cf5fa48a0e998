package dev.staffetta.jmap.mail.index;

import dev.staffetta.imap.sort.BaseSubject;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The subject that the messages of a thread share (RFC 8621 3): the base subject of RFC 5256, also
 * without the reply and forward prefixes of mail clients in other languages.
 */
final class ThreadSubject {
  private static final String PREFIX_WORDS =
      String.join(
          "|",
          "re|fwd?|ext|external",
          "aw|antwort|wg", // German
          "antw|doorst", // Dutch
          "sv|vs|vb|vl|fs", // Nordic
          "r|i|rif", // Italian
          "tr|ref|réf|rép", // French
          "res|enc|rv", // Portuguese, Spanish
          "odp|pd|odg|odpověď|vá|válasz|továbbítás", // Central European
          "ats|atb|pārs", // Baltic
          "ynt|[iİ]lt", // Turkish
          "bls|trs|trả lời|chuyển tiếp", // Indonesian, Vietnamese
          "απ|απάντηση|σχετ|πρθ", // Greek
          "отв|ответ|на|відп|пересл", // Cyrillic
          "השב|תשובה|הועבר|رد|إعادة توجيه|پاسخ", // Hebrew, Arabic, Persian
          "回复|回覆|答复|答覆|转发|轉寄|轉發|返信|転送|답장|회신|전달|ตอบกลับ|ตอบ|ส่งต่อ");

  private static final String SPACE = "[\\h\\p{Cf}]*+";

  /**
   * A list tag, or a prefix with an optional counter: {@code AW:}, {@code Re(2):}, {@code Re^2:}.
   */
  private static final Pattern LEADING_TAG_OR_PREFIX =
      Pattern.compile(
          SPACE
              + "(?:\\[[^\\[\\]]*+\\]|(?<prefix>"
              + PREFIX_WORDS
              + ")\\.?"
              + SPACE
              + "(?:\\[\\d++\\]|\\(\\d++\\)|[\\^*]\\d++)?"
              + SPACE
              + "[:：])"
              + SPACE,
          Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);

  private ThreadSubject() {}

  /**
   * Strips localized reply and forward prefixes.
   *
   * @param baseSubject as returned by {@link BaseSubject}
   */
  static String of(String baseSubject) {
    Matcher leader = LEADING_TAG_OR_PREFIX.matcher(baseSubject);
    int start = 0;
    while (leader.lookingAt()) {
      start = leader.group("prefix") == null ? start : leader.end();
      leader.region(leader.end(), baseSubject.length());
    }
    return start == 0 ? baseSubject : BaseSubject.ofText(baseSubject.substring(start)).text();
  }
}
