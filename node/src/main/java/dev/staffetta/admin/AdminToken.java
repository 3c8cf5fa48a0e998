package dev.staffetta.admin;

import dev.staffetta.listen.OwnerOnlyFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/** A bearer token (RFC 6750), either for the admin API or for read-only access to the metrics. */
public final class AdminToken {
  private static final String BEARER = "bearer ";
  private static final int RANDOM_BYTES = 32;

  private final byte[] token;

  private AdminToken(String token) {
    this.token = token.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads the token from a file. If the file is missing, it is created with a random token,
   * readable only by its owner. Processes that race to create it all get the same token.
   *
   * @throws IOException if the file is empty or cannot be read or created
   */
  public static AdminToken readOrCreate(Path file) throws IOException {
    if (!Files.exists(file)) {
      create(file);
    }
    String token = Files.readString(file).strip();
    if (token.isEmpty()) {
      throw new IOException(file + " is empty; put a token there or delete the file");
    }
    return new AdminToken(token);
  }

  private static void create(Path file) throws IOException {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    OwnerOnlyFile.createIfMissing(file, HexFormat.of().formatHex(random) + "\n");
  }

  /** Compares in constant time for inputs of the same length. */
  boolean matches(String offered) {
    return MessageDigest.isEqual(token, offered.getBytes(StandardCharsets.UTF_8));
  }

  /** Whether an {@code Authorization} header carries this token. */
  boolean isIn(String authorization) {
    return bearer(authorization).filter(this::matches).isPresent();
  }

  /**
   * Extracts the token from an {@code Authorization} header (RFC 6750 2.1). The scheme is
   * case-insensitive (RFC 9110 11.1).
   */
  static Optional<String> bearer(String authorization) {
    return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? Optional.of(authorization.substring(BEARER.length()).strip())
        : Optional.empty();
  }

  /** The token text for an {@code Authorization: Bearer} header. */
  public String value() {
    return new String(token, StandardCharsets.UTF_8);
  }
}
