package dev.staffetta.setup;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authenticated encryption with the secret that the two sides of an invitation share. Nobody else
 * can read or forge their messages (AES-256-GCM, RFC 5116 5.2).
 *
 * @param secret random, in the invitation's text
 */
record InvitationCipher(String secret) {
  private static final int SECRET_BYTES = 24;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int ID_LENGTH = 16;

  /** Which way a letter goes: none can be sent back to who wrote it. */
  enum Direction {
    REQUEST,
    ANSWER
  }

  static InvitationCipher random() {
    byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    return new InvitationCipher(Base64.getUrlEncoder().withoutPadding().encodeToString(random));
  }

  /** Names the invitation, and tells nothing of the secret. */
  String id() {
    return HexFormat.of().formatHex(derived("id")).substring(0, ID_LENGTH);
  }

  private byte[] derived(String use) {
    try {
      return MessageDigest.getInstance("SHA-256")
          .digest(("staffetta " + use + " " + secret).getBytes(StandardCharsets.US_ASCII));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  byte[] encrypt(Direction way, String text) {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    try {
      byte[] closed =
          cipher(Cipher.ENCRYPT_MODE, way, nonce).doFinal(text.getBytes(StandardCharsets.UTF_8));
      byte[] all = Arrays.copyOf(nonce, NONCE_BYTES + closed.length);
      System.arraycopy(closed, 0, all, NONCE_BYTES, closed.length);
      return all;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * What was written.
   *
   * @throws IllegalArgumentException by somebody else, or changed on its way
   */
  String decrypt(Direction way, byte[] letter) {
    if (letter.length <= NONCE_BYTES) {
      throw new IllegalArgumentException("the message does not belong to this invitation");
    }
    try {
      byte[] nonce = Arrays.copyOf(letter, NONCE_BYTES);
      byte[] text =
          cipher(Cipher.DECRYPT_MODE, way, nonce)
              .doFinal(letter, NONCE_BYTES, letter.length - NONCE_BYTES);
      return new String(text, StandardCharsets.UTF_8);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the message does not belong to this invitation", e);
    }
  }

  private Cipher cipher(int mode, Direction way, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(derived(way.name()), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "Seal[" + id() + "]";
  }
}
