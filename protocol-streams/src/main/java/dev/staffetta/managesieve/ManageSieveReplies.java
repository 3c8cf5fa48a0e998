package dev.staffetta.managesieve;

import dev.staffetta.model.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Encodes replies in wire format (RFC 5804 4). */
final class ManageSieveReplies {
  /** RFC 5804 4, quoted; a longer text is a literal. */
  private static final int MAX_QUOTED_LENGTH = 1024;

  /** Why a {@code NO}, for a program to read (RFC 5804 1.3). */
  enum Code {
    ACTIVE("ACTIVE"),
    ALREADYEXISTS("ALREADYEXISTS"),
    ENCRYPT_NEEDED("ENCRYPT-NEEDED"),
    NONEXISTENT("NONEXISTENT"),
    QUOTA("QUOTA"),
    QUOTA_MAXSCRIPTS("QUOTA/MAXSCRIPTS"),
    QUOTA_MAXSIZE("QUOTA/MAXSIZE"),
    TRYLATER("TRYLATER");

    private final String text;

    Code(String text) {
      this.text = text;
    }

    /** The one that says what a refusal says; empty: none does. */
    static Optional<Code> of(Refusal refusal) {
      return switch (refusal.code()) {
        case UNAVAILABLE -> Optional.of(TRYLATER);
        case NONEXISTENT -> Optional.of(NONEXISTENT);
        case ALREADYEXISTS -> Optional.of(ALREADYEXISTS);
        case INUSE -> Optional.of(ACTIVE);
        case OVERQUOTA -> Optional.of(QUOTA);
        case LIMIT -> Optional.of(QUOTA_MAXSCRIPTS);
        case TOOBIG -> Optional.of(QUOTA_MAXSIZE);
        case NOPERM, CANNOT, LOOP -> Optional.empty();
      };
    }
  }

  private ManageSieveReplies() {}

  /** {@code OK "text"}. */
  static ByteString ok(String text) {
    return line("OK " + string(text));
  }

  /** What is done, but hardly what was wanted (RFC 5804 1.3). */
  static ByteString warnings(String text) {
    return line("OK (WARNINGS) " + string(text));
  }

  /** {@code NO (code) "text"}. */
  static ByteString no(Optional<Code> code, String text) {
    return line("NO " + code.map(c -> "(" + c.text + ") ").orElse("") + string(text));
  }

  /** {@code BYE "text"}. */
  static ByteString bye(String text) {
    return line("BYE " + string(text));
  }

  /** What a client wants to see again (RFC 5804 2.13). */
  static ByteString tagged(String tag) {
    return line("OK (TAG " + string(tag) + ") " + string("done"));
  }

  /** Text and a line end. */
  static ByteString line(String text) {
    return ByteString.fromString(text + "\r\n");
  }

  /** A text in quotation marks, or as a literal where those cannot hold it. */
  static String string(String text) {
    int octets = text.getBytes(StandardCharsets.UTF_8).length;
    boolean canBeQuoted =
        octets <= MAX_QUOTED_LENGTH && text.chars().noneMatch(c -> c < ' ' || c == 0x7f);
    return canBeQuoted
        ? "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\""
        : "{" + octets + "}\r\n" + text;
  }

  /** A script, which not every client can read in quotation marks, and a line end. */
  static ByteString literal(String text) {
    return line("{" + text.getBytes(StandardCharsets.UTF_8).length + "}\r\n" + text);
  }
}
