package dev.staffetta.dkim;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Parses the public keys that domains publish (RFC 6376 3.6.1) and caches them, so that each is
 * parsed once. Thread-safe.
 */
final class DkimPublicKeyCache {
  /** Below it anybody can find the private key (RFC 8301 3.2). */
  private static final int MIN_RSA_BITS = 1024;

  /** What every verifier has to take (RFC 8301 3.2); more would cost more. */
  private static final int MAX_RSA_BITS = 4096;

  /** Everybody has 65537. Verifying takes as long as the exponent is. */
  private static final int MAX_EXPONENT_BITS = 64;

  /** Senders choose the keys, so there may be many. */
  private static final int MAX_CACHED_KEYS = 5_000;

  private final Map<String, PublicKey> parsed = new ConcurrentHashMap<>();

  /**
   * The key for a signature; a fault if there is none.
   *
   * @param texts as {@link DkimKeyResolver} tells them
   */
  PublicKey key(DkimSignatureField signature, Optional<List<String>> texts)
      throws DkimVerificationException {
    List<String> known =
        texts.orElseThrow(
            () ->
                new DkimVerificationException(
                    DkimVerdict.TEMPERROR, "temporary DNS failure looking up the key"));
    // RFC 6376 3.6.2.2: which one counts of several is not defined; some have other texts there.
    DkimTagList tags =
        known.stream()
            .map(DkimTagList::parse)
            .flatMap(Optional::stream)
            .filter(record -> record.get("p").isPresent())
            .findFirst()
            .orElseThrow(() -> permanent("no key record in DNS"));
    check(tags, signature);
    String published = tags.compact("p");
    if (published.isEmpty()) {
      throw permanent("the key was revoked");
    }
    PublicKey key = parsed.get(published);
    if (key == null) {
      key = parse(signature.algorithm(), published);
      if (parsed.size() >= MAX_CACHED_KEYS) {
        parsed.clear();
      }
      parsed.put(published, key);
    }
    return key;
  }

  /**
   * Whether the key is for this signature. That a domain still tests (t=y) changes nothing: many
   * forget to take it away, and a signature that fails counts as none anyway.
   */
  private static void check(DkimTagList tags, DkimSignatureField signature)
      throws DkimVerificationException {
    if (!tags.get("v", "DKIM1").equals("DKIM1")) {
      throw permanent("the key's version (v=) is not DKIM1");
    }
    if (!tags.get("k", "rsa").equalsIgnoreCase(signature.algorithm().keyType())) {
      throw permanent("the key is for another algorithm (k=)");
    }
    if (items(tags.get("h", "sha256")).noneMatch("sha256"::equals)) {
      throw permanent("the key is not for sha256 (h=)");
    }
    if (items(tags.get("s", "*")).noneMatch(service -> service.matches("\\*|email"))) {
      throw permanent("the key is not for email (s=)");
    }
    if (signature.isOfSubdomain() && items(tags.get("t", "")).anyMatch("s"::equals)) {
      throw permanent("the key is not for subdomains (t=s)");
    }
  }

  private static Stream<String> items(String list) {
    return Arrays.stream(list.split(":", -1)).map(item -> item.strip().toLowerCase(Locale.ROOT));
  }

  private static PublicKey parse(DkimAlgorithm algorithm, String published)
      throws DkimVerificationException {
    PublicKey key;
    try {
      key = algorithm.publicKey(Base64.getDecoder().decode(published));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw permanent("malformed key record");
    }
    if (key instanceof RSAPublicKey rsa) {
      BigInteger modulus = rsa.getModulus();
      if (modulus.bitLength() < MIN_RSA_BITS || modulus.bitLength() > MAX_RSA_BITS) {
        throw new DkimVerificationException(
            DkimVerdict.POLICY, "the key has " + modulus.bitLength() + " bits, not 1024 to 4096");
      }
      if (rsa.getPublicExponent().bitLength() > MAX_EXPONENT_BITS) {
        throw permanent("the key's exponent is too large");
      }
    }
    return key;
  }

  private static DkimVerificationException permanent(String reason) {
    return new DkimVerificationException(DkimVerdict.PERMERROR, reason);
  }
}
