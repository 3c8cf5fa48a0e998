package dev.staffetta.nemesis.load;

import dev.staffetta.client.RealisticMail;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A message whose header carries a unique token and the digest of its body. */
record SelfCheckingMessage(String token, String text) {
  /** The identifying header fields, for FETCH. */
  static final String FIELDS = "X-Token X-Digest";

  private static final AtomicInteger LAST = new AtomicInteger();
  private static final Pattern TOKEN = Pattern.compile("(?i)X-Token: (\\S+)");
  private static final Pattern DIGEST = Pattern.compile("(?i)X-Digest: (\\S+)");

  /** Creates a message of a realistic size. */
  static SelfCheckingMessage random(Random random) {
    return ofSize(random, RealisticMail.size(random));
  }

  /** Creates a message with a body of about the given size. */
  static SelfCheckingMessage ofSize(Random random, int bytes) {
    String token = String.format("t%07d", LAST.incrementAndGet());
    String body = RealisticMail.body(random, bytes);
    String text =
        "From: load@client.example.net\r\nTo: somebody@example.com\r\nSubject: "
            + token
            + "\r\nX-Token: "
            + token
            + "\r\nX-Digest: "
            + digest(body)
            + "\r\nDate: Tue, 24 Nov 2026 12:00:00 +0000\r\nMessage-ID: <"
            + token
            + "@client.example.net>\r\n"
            + RealisticMail.MIME_FIELDS
            + "\r\n"
            + body;
    return new SelfCheckingMessage(token, text);
  }

  byte[] bytes() {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Extracts the token from a message's header. */
  static Optional<String> token(String text) {
    Matcher m = TOKEN.matcher(text);
    return m.find() ? Optional.of(m.group(1)) : Optional.empty();
  }

  /** Whether the message's body matches the digest in its header. */
  static boolean isWhole(String message) {
    int body = message.indexOf("\r\n\r\n");
    Matcher m = DIGEST.matcher(message);
    return body >= 0
        && m.find()
        && m.start() < body
        && m.group(1).equals(digest(message.substring(body + 4)));
  }

  private static String digest(String body) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(body.getBytes(StandardCharsets.ISO_8859_1));
      return HexFormat.of().formatHex(digest, 0, 12);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
