package dev.staffetta.account.password;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.codec.digest.Md5Crypt;
import org.apache.commons.codec.digest.UnixCrypt;

/** A hash scheme of other servers that is fast to compute, and therefore cheap to brute-force. */
enum WeakHashScheme {
  /** Digests of password and salt, as LDAP directories have them, and without salt. */
  SMD5("SMD5", "LDAP-MD5", "MD5", 16),
  SSHA("SSHA", "SHA", "SHA-1", 20),
  SSHA256("SSHA256", "SHA256", "SHA-256", 32),
  SSHA512("SSHA512", "SHA512", "SHA-512", 64),

  /** The two oldest of crypt(3); the salt is all that stands before the hash. */
  DES_CRYPT("DES-CRYPT", "DES-CRYPT", "", 0),
  MD5_CRYPT("MD5-CRYPT", "MD5-CRYPT", "", 0);

  private final String scheme;
  private final String unsalted;
  private final String algorithm;
  private final int length;

  WeakHashScheme(String scheme, String unsalted, String algorithm, int length) {
    this.scheme = scheme;
    this.unsalted = unsalted;
    this.algorithm = algorithm;
    this.length = length;
  }

  /** By its name, as it stands in braces, with salt or without. */
  static Optional<WeakHashScheme> named(String name) {
    return Arrays.stream(values())
        .filter(known -> known.scheme.equals(name) || known.unsalted.equals(name))
        .findFirst();
  }

  /** As it stands in braces. */
  String scheme(boolean isSalted) {
    return isSalted ? scheme : unsalted;
  }

  boolean isCrypt() {
    return algorithm.isEmpty();
  }

  /** Of a digest, in octets. */
  int length() {
    return length;
  }

  /** What is made of a password: octets, or the characters of a crypt(3) string. */
  byte[] digest(byte[] salt, String password) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (isCrypt()) {
      String setting = new String(salt, StandardCharsets.US_ASCII);
      return crypt(bytes, setting).getBytes(StandardCharsets.US_ASCII);
    }
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      digest.update(bytes);
      return digest.digest(salt);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + algorithm, e);
    }
  }

  private String crypt(byte[] password, String setting) {
    if (this == DES_CRYPT) {
      return UnixCrypt.crypt(password, setting);
    }
    return setting.startsWith("$apr1$")
        ? Md5Crypt.apr1Crypt(password, setting)
        : Md5Crypt.md5Crypt(password, setting);
  }
}
