package dev.staffetta.account.password;

import dev.staffetta.model.AccountId;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Locale;
import java.util.OptionalLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.commons.codec.binary.Base32;

/**
 * Time-based one-time passwords (RFC 6238), as authenticator apps generate them: six digits,
 * HMAC-SHA-1, a new code every 30 seconds.
 */
public final class Totp {
  /** RFC 6238 4.1: X. */
  private static final int STEP_SECONDS = 30;

  /** RFC 4226 4, R6: 160 bits are recommended. */
  private static final int SECRET_BYTES = 20;

  /** RFC 6238 5.2: one step for the way, and a clock that is a little wrong. */
  private static final int MAX_STEP_DRIFT = 1;

  private static final int DIGITS = 6;
  private static final String ALGORITHM = "HmacSHA1";

  private Totp() {}

  /**
   * The step whose code this is; empty: of none near now.
   *
   * @param after the last step whose code was used: it and those before count no more (RFC 6238
   *     5.2)
   */
  public static OptionalLong step(byte[] secret, String code, Instant now, long after) {
    String typed = code.replace(" ", "");
    long current = now.getEpochSecond() / STEP_SECONDS;
    for (long step = current - MAX_STEP_DRIFT; step <= current + MAX_STEP_DRIFT; step++) {
      if (step > after && code(secret, step).equals(typed)) {
        return OptionalLong.of(step);
      }
    }
    return OptionalLong.empty();
  }

  /** A new secret, as devices take it (RFC 4648 6), without padding: 160 bits need none. */
  public static String secret() {
    return new Base32().encodeToString(RandomSecret.bytes(SECRET_BYTES));
  }

  /** A secret as authenticator apps read it from a QR code. */
  public static URI uri(AccountId account, String secret) {
    return URI.create(
        "otpauth://totp/%s?secret=%s&issuer=%s"
            .formatted(
                encoded(account.domain() + ":" + account.address()),
                secret,
                encoded(account.domain())));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** The octets of a secret. */
  public static byte[] bytes(String secret) {
    return new Base32().decode(secret);
  }

  /** Whether somebody has typed what a device shows, and no recovery code. */
  public static boolean isCode(String typed) {
    return typed.replace(" ", "").length() <= DIGITS;
  }

  /** The code of a step (RFC 4226 5.3). */
  public static String code(byte[] secret, long step) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret, ALGORITHM));
      byte[] hash = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(step).array());
      int offset = hash[hash.length - 1] & 0xf;
      int number = ByteBuffer.wrap(hash).getInt(offset) & Integer.MAX_VALUE;
      return String.format(Locale.ROOT, "%0" + DIGITS + "d", number % 1_000_000);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + ALGORITHM, e);
    }
  }
}
