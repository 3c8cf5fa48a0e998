package dev.staffetta.admin.account;

import dev.staffetta.admin.endpoint.AddressValidator;
import java.util.regex.Pattern;

/**
 * The password field of an imported line: plain text, or a hash made by another system.
 *
 * <p>A field is a hash if it begins with a scheme in braces, as Dovecot writes it, or like a PHC or
 * crypt(3) string. Unsupported hash formats are rejected: treated as a plain password, such a hash
 * would admit anyone who has seen the old table, and lock out the owner. A plain password that
 * looks like a hash must be prefixed with {@code {PLAIN}}.
 */
public sealed interface ImportedPassword {
  /** To be hashed. */
  record Plain(String text) implements ImportedPassword {}

  /** A hash, to be kept as it is. */
  record Hashed(String hash) implements ImportedPassword {}

  /** What text follows is a password as it is typed. */
  String PLAIN = "{PLAIN}";

  /** How a hash begins that says what it is; whether it is known is for the account to say. */
  Pattern HASHED =
      Pattern.compile("\\{[A-Za-z][A-Za-z0-9.-]*\\}.*|\\$[A-Za-z0-9][A-Za-z0-9_,=-]*\\$.*");

  /**
   * Digests in hexadecimal digits or Base64, MySQL's, PostgreSQL's, BSDi's, and those of the
   * frameworks that write {@code method$salt$hash}.
   */
  Pattern FOREIGN =
      Pattern.compile(
          "(?:0x|\\*|md5)?(?:[0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{56}|[0-9a-f]{64}|[0-9a-f]{96}|[0-9a-f]{128})"
              + "|(?:[a-z0-9+/]{22}=|[a-z0-9+/]{27}|[a-z0-9+/]{43}|[a-z0-9+/]{86}=)="
              + "|_[./a-z0-9]{19}|SCRAM-SHA-[0-9]+\\$.*"
              + "|(?:md5|sha1|sha256|sha512|bcrypt|scrypt|argon2|pbkdf2)[a-z0-9_:]*\\$.+\\$.+",
          Pattern.CASE_INSENSITIVE);

  /** What stands in a table of passwords for one who has none, or is locked out. */
  Pattern LOCKED = Pattern.compile("[!*]{1,2}|\\*(?:LK|NP)\\*|![!*]?\\$.*");

  /** Reads a field of a line. */
  static ImportedPassword of(String field) {
    if (field.regionMatches(true, 0, PLAIN, 0, PLAIN.length())) {
      return new Plain(AddressValidator.password(field.substring(PLAIN.length())));
    }
    if (LOCKED.matcher(field).matches()) {
      throw new IllegalArgumentException(
          "the password is locked in its old table; give the account a new one" + BUT_PLAIN);
    }
    if (FOREIGN.matcher(field).matches()) {
      throw new IllegalArgumentException(
          "looks like a hash without a scheme; prefix its scheme, such as {PLAIN-MD5},"
              + " {SHA} or {SHA256}, or set a new password"
              + BUT_PLAIN);
    }
    return HASHED.matcher(field).matches()
        ? new Hashed(field)
        : new Plain(AddressValidator.password(field));
  }

  /** The end of each refusal. */
  String BUT_PLAIN = "; if it is a password as it is typed, write {PLAIN} before it";
}
