package dev.staffetta.jmap.blob;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Computes digests of a blob, named as in the registry of RFC 3230 (RFC 9404 4.2). Used by one
 * thread at a time, for one byte range.
 */
final class BlobDigester {
  static final List<String> NAMES = List.of("sha", "sha-256", "sha-512");

  private final Map<String, MessageDigest> digestsByName = new LinkedHashMap<>();

  BlobDigester(List<String> names) {
    names.forEach(name -> digestsByName.put(name, digest(name)));
  }

  private static MessageDigest digest(String name) {
    try {
      return MessageDigest.getInstance(
          name.equals("sha") ? "SHA-1" : name.toUpperCase(Locale.ROOT));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK does not support " + name, e);
    }
  }

  void update(byte[] bytes) {
    digestsByName.values().forEach(digest -> digest.update(bytes));
  }

  /** Returns the Base64 digests by algorithm name. */
  Map<String, String> finish() {
    Map<String, String> all = new LinkedHashMap<>();
    digestsByName.forEach(
        (name, digest) -> all.put(name, Base64.getEncoder().encodeToString(digest.digest())));
    return all;
  }
}
