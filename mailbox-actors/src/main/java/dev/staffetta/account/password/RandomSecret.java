package dev.staffetta.account.password;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Locale;

/**
 * Generates random secrets. They cannot be brute-forced, so a fast digest protects them as well as
 * a slow hash protects user-chosen passwords.
 */
public final class RandomSecret {
  /** Without l and o, which look like digits; a telephone shows them all at once. */
  private static final String LETTERS = "abcdefghijkmnpqrstuvwxyz";

  private static final int GROUP = 4;
  private static final int TOKEN_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private RandomSecret() {}

  /** For people: groups of four letters, 18 bits each. */
  public static String letters(int groups) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < groups * GROUP; i++) {
      text.append(i > 0 && i % GROUP == 0 ? "-" : "");
      text.append(LETTERS.charAt(RANDOM.nextInt(LETTERS.length())));
    }
    return text.toString();
  }

  /** For programs: 256 bits in Base64 without special characters. */
  public static String token() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(TOKEN_BYTES));
  }

  static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /** Of {@link #letters}, however they are typed. */
  public static String digestOfLetters(String typed) {
    return digest(typed.replaceAll("[\\s-]", "").toLowerCase(Locale.ROOT));
  }

  /** What is kept of a secret. */
  public static String digest(String secret) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
