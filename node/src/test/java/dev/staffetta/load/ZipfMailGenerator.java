package dev.staffetta.load;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * Mail for a filter to read: no two are alike, and their words are as rare or frequent as those of
 * a language (Zipf's law). Junk has words of its own among them. The same number gives the same.
 */
final class ZipfMailGenerator {

  private static final int WORDS = 30_000;
  private static final int BYTES = 4_000;
  private static final int LINE = 66;
  private static final int SERVERS = 200;
  private static final int SERVER_BYTES = 240;

  /** Of so many words one tells junk from good. */
  private static final int ONE_IN = 5;

  private ZipfMailGenerator() {}

  /**
   * One of 4 KB.
   *
   * @param textBytes of these are text; the rest is what servers wrote on its way
   */
  static byte[] numbered(int number, boolean isJunk, int textBytes) {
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

  /** Frequent ones are short. */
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
