package dev.staffetta.client;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * Generates distinct messages for the spam filter, with word frequencies by Zipf's law. Spam also
 * has words of its own. The same number gives the same message.
 */
public final class ZipfMailGenerator {

  private static final int WORDS = 30_000;
  private static final int BYTES = 4_000;
  private static final int LINE = 66;
  private static final int SERVERS = 200;
  private static final int SERVER_BYTES = 240;

  /** One word in this many distinguishes spam from ham. */
  private static final int ONE_IN = 5;

  private ZipfMailGenerator() {}

  /**
   * Generates a 4 KB message.
   *
   * @param textBytes size of the text; the rest is trace headers
   */
  public static byte[] numbered(int number, boolean isJunk, int textBytes) {
    Random random = new Random(isJunk ? -1L - number : number);
    StringBuilder text =
        new StringBuilder(
            """
            From: Load <%s@client.example.net>
            To: somebody@example.com
            Subject: %s %s %s
            Date: Tue, 24 Nov 2026 12:00:00 +0000
            Message-ID: <%d.%s@client.example.net>
            MIME-Version: 1.0
            Content-Type: text/plain; charset=utf-8

            """
                .formatted(
                    word(random, isJunk),
                    word(random, isJunk),
                    word(random, isJunk),
                    word(random, isJunk),
                    number,
                    isJunk));
    while (text.length() + SERVER_BYTES / 2 < BYTES - textBytes) {
      text.insert(0, received(random));
    }
    while (text.length() < BYTES) {
      for (int end = text.length() + LINE; text.length() < end; ) {
        text.append(word(random, isJunk)).append(' ');
      }
      text.append('\n');
    }
    return text.toString().replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  private static String received(Random random) {
    int server = random.nextInt(SERVERS);
    return """
        Received: from out%1$d.example.net (out%1$d.example.net [198.51.100.%1$d])
         (using TLSv1.3 with cipher TLS_AES_256_GCM_SHA384) by mx.example.org
         with ESMTPS id %2$x for <somebody@example.com>; Tue, 24 Nov 2026 12:00:00 +0000
        """
        .formatted(server, random.nextLong());
  }

  /** Frequent words are short. */
  private static String word(Random random, boolean isJunk) {
    int rank = (int) Math.pow(WORDS, random.nextDouble());
    boolean tells = random.nextInt(ONE_IN) == 0;
    Random letters = new Random(4L * rank + (tells ? (isJunk ? 1 : 2) : 0));
    StringBuilder word = new StringBuilder();
    for (int i = 0; i < 3 + Math.log(rank) / 2; i++) {
      word.append((char) ('a' + letters.nextInt(26)));
    }
    return word.toString();
  }
}
