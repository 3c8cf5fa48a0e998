package dev.staffetta.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Message bodies sized like real mail: log-normal with a median of 20 KB and a sigma of 1.87, from
 * 1.5 KB to 10 MB. The first 30 KB are prose, and the rest is Base64 of random bytes. Thread-safe.
 */
public final class RealisticMail {
  /** The header fields that describe a {@link #body}. */
  public static final String MIME_FIELDS =
      "MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=\"=_part\"\r\n";

  private static final int MEDIAN_BYTES = 20_000;
  private static final double SIGMA = 1.87;
  private static final int MIN_BYTES = 1_500;
  private static final int MAX_BYTES = 10_000_000;
  private static final int PROSE_BYTES = 30_000;

  /** Includes the CRLF. All lines of both pools have this length, so slices align with lines. */
  private static final int LINE_BYTES = 78;

  private static final int VOCABULARY = 20_000;
  private static final ByteBuffer PROSE = ascii(prose(new Random(1), 4 << 20));
  private static final ByteBuffer BASE64 = ascii(base64(new Random(2), 2 * MAX_BYTES));

  private RealisticMail() {}

  public static int size(Random random) {
    return (int)
        Math.max(
            MIN_BYTES, Math.min(MAX_BYTES, MEDIAN_BYTES * Math.exp(SIGMA * random.nextGaussian())));
  }

  /** A body of about this size, in which no line begins with a dot. */
  public static String body(Random random, int bytes) {
    StringBuilder body = new StringBuilder(bytes + 300);
    for (ByteBuffer part : bodyParts(random, bytes)) {
      body.append(
          new String(
              part.array(), part.arrayOffset(), part.remaining(), StandardCharsets.ISO_8859_1));
    }
    return body.toString();
  }

  /** The same as {@link #body}, as slices of shared arrays that must not be changed. */
  public static List<ByteBuffer> bodyParts(Random random, int bytes) {
    List<ByteBuffer> parts = new ArrayList<>();
    parts.add(ascii("--=_part\r\nContent-Type: text/plain; charset=us-ascii\r\n\r\n"));
    parts.add(lines(PROSE, Math.min(bytes, PROSE_BYTES), random));
    if (bytes > PROSE_BYTES) {
      parts.add(
          ascii(
              "--=_part\r\nContent-Type: application/octet-stream; name=data.bin\r\nContent-Transfer-Encoding: base64\r\n\r\n"));
      for (int left = bytes - PROSE_BYTES; left > 0; left -= MAX_BYTES) {
        parts.add(lines(BASE64, Math.min(left, MAX_BYTES), random));
      }
    }
    parts.add(ascii("--=_part--\r\n"));
    return parts;
  }

  /** A whole message of about this size. */
  public static byte[] message(Random random, int bytes) {
    return (header(random) + body(random, bytes)).getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The same as {@link #message}, as slices of shared arrays that must not be changed. */
  public static List<ByteBuffer> messageParts(Random random, int bytes) {
    List<ByteBuffer> parts = new ArrayList<>(List.of(ascii(header(random))));
    parts.addAll(bodyParts(random, bytes));
    return parts;
  }

  private static String header(Random random) {
    String id = Long.toHexString(random.nextLong());
    return "From: Load <load@client.example.net>\r\nTo: somebody@example.com\r\nSubject: report "
        + id
        + "\r\nDate: Tue, 24 Nov 2026 12:00:00 +0000\r\nMessage-ID: <"
        + id
        + "@client.example.net>\r\n"
        + MIME_FIELDS
        + "\r\n";
  }

  private static ByteBuffer lines(ByteBuffer pool, int bytes, Random random) {
    int lines = bytes / LINE_BYTES;
    int first = random.nextInt(pool.capacity() / LINE_BYTES - lines);
    return pool.slice(first * LINE_BYTES, lines * LINE_BYTES);
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Made-up words, drawn by Zipf's law. */
  private static String prose(Random random, int bytes) {
    String letters = "eeeeettttaaaooiiinnnssshhrrddllcumwfgypbvk";
    List<String> words =
        Stream.generate(
                () ->
                    random
                        .ints(2 + random.nextInt(8), 0, letters.length())
                        .mapToObj(i -> letters.substring(i, i + 1))
                        .collect(Collectors.joining()))
            .limit(VOCABULARY)
            .toList();
    StringBuilder text = new StringBuilder();
    while (text.length() < bytes) {
      StringBuilder line = new StringBuilder();
      while (line.length() < LINE_BYTES) {
        line.append(words.get((int) Math.pow(VOCABULARY, random.nextDouble()) - 1)).append(' ');
      }
      text.append(line, 0, LINE_BYTES - 3).append(".\r\n");
    }
    return text.toString();
  }

  private static String base64(Random random, int bytes) {
    byte[] data = new byte[bytes / LINE_BYTES * 57];
    random.nextBytes(data);
    return Base64.getMimeEncoder().encodeToString(data) + "\r\n";
  }
}
