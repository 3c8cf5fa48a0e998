package dev.staffetta.model;

import dev.staffetta.config.DomainName;
import dev.staffetta.config.Unicode;
import java.text.Normalizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies an account by its lower-case address: {@code alice@example.com}. All spellings of an
 * address give the same id, whether its letters are composed or decomposed and whether or not its
 * domain is in ASCII.
 *
 * <p>RFC 5321 2.4 makes local parts case-sensitive, but no host in common use distinguishes them by
 * case, and neither does this one.
 */
public record AccountId(String address) {
  /** A letter that is followed by its marks. */
  private static final Pattern DECOMPOSED = Pattern.compile("\\P{M}\\p{M}+");

  public AccountId {
    if (address.indexOf('@') < 1 || address.endsWith("@")) {
      throw new IllegalArgumentException(
          "an account name must be local-part@domain, not '" + address + "'");
    }
    int at = address.lastIndexOf('@');
    address =
        fold(address.substring(0, at)) + "@" + DomainName.normalize(address.substring(at + 1));
  }

  /**
   * A local part as accounts and aliases have it: lower-case, and each letter one with its marks
   * (RFC 6532 3.1 wants NFC). Letters without marks stay what they are, so that what was stored is
   * found.
   */
  public static String fold(String localPart) {
    String lower = Unicode.toLowerCase(localPart);
    return DECOMPOSED
        .matcher(lower)
        .replaceAll(
            letter ->
                Matcher.quoteReplacement(Unicode.normalize(letter.group(), Normalizer.Form.NFC)));
  }

  /** The part after the last {@code @}. */
  public String domain() {
    return address.substring(address.lastIndexOf('@') + 1);
  }

  /** The part before the last {@code @}. */
  public String localPart() {
    return address.substring(0, address.lastIndexOf('@'));
  }

  @Override
  public String toString() {
    return address;
  }
}
