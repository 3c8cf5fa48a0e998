package dev.staffetta.admin.endpoint;

import dev.staffetta.config.DomainName;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Validates the names that an administrator may create, which are narrower than what RFC 5321 4.1.2
 * allows a sender.
 *
 * <p>A domain is a host name (RFC 5321 2.3.5); an internationalised one is in its ASCII form. A
 * local part is a dot-string without {@code +}, which separates the subaddress from the account.
 */
public final class AddressValidator {
  private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final Pattern LOCAL_PART =
      Pattern.compile(
          "[\\p{L}\\p{M}\\p{N}!#$%&'*/=?^_`{|}~-]+(\\.[\\p{L}\\p{M}\\p{N}!#$%&'*/=?^_`{|}~-]+)*+");
  private static final int MAX_LOCAL_PART_IN_BYTES = 64;
  private static final int MAX_DOMAIN_LENGTH = 253;

  private AddressValidator() {}

  /** The domain as it is kept: lower-case, ASCII. */
  public static String domain(String written) {
    String ascii = DomainName.normalize(written.strip());
    boolean isHostName =
        ascii.length() <= MAX_DOMAIN_LENGTH
            && !ascii.isEmpty()
            && !ascii.endsWith(".")
            && Pattern.compile("\\.")
                .splitAsStream(ascii)
                .allMatch(l -> LABEL.matcher(l).matches());
    if (!isHostName) {
      throw new IllegalArgumentException(
          "'" + written + "' is not a domain; write it as example.com");
    }
    return ascii;
  }

  /** An address that may be an account's or an alias's. */
  public static MailAddress address(String written) {
    String trimmed = written.strip();
    int at = trimmed.lastIndexOf('@');
    if (at < 1 || at == trimmed.length() - 1) {
      throw new IllegalArgumentException(
          "'" + written + "' is not an address; write it as alice@example.com");
    }
    String localPart = AccountId.fold(trimmed.substring(0, at));
    if (!LOCAL_PART.matcher(localPart).matches()
        || localPart.getBytes(StandardCharsets.UTF_8).length > MAX_LOCAL_PART_IN_BYTES) {
      throw new IllegalArgumentException(
          "'"
              + trimmed.substring(0, at)
              + "' cannot be the name before the @; it may have letters, digits, inner dots, and"
              + " signs other than + @ \" ( ) , : ; < > [ ] \\, up to 64 bytes");
    }
    return new MailAddress(localPart, domain(trimmed.substring(at + 1)));
  }

  /** An address that may be an account's, as accounts are named. */
  public static AccountId account(String written) {
    return new AccountId(address(written).toString());
  }

  /** A password that people can type and protocols can carry. */
  public static String password(String written) {
    if (written.isEmpty()) {
      throw new IllegalArgumentException("the password is empty");
    }
    if (written.length() > 256 || written.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "a password has at most 256 characters and no control characters");
    }
    return written;
  }
}
