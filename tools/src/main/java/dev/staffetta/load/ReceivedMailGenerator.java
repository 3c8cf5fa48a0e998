package dev.staffetta.load;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;

/**
 * Messages with the headers of a real inbox, of 1 to 4.5 KB: in equal parts from a small server, a
 * large provider, a mailing list and a newsletter. One subject in five is encoded (RFC 2047). The
 * same number gives the same message.
 */
final class ReceivedMailGenerator {
  private static final int TEXT_BYTES = 2_000;
  private static final int KINDS = 4;
  private static final int ENCODED_ONE_IN = 5;
  private static final Base64.Encoder FOLDED_BASE64 =
      Base64.getMimeEncoder(72, "\n ".getBytes(StandardCharsets.US_ASCII));

  private ReceivedMailGenerator() {}

  static byte[] numbered(int number) {
    Random random = new Random(31L * number);
    String message =
        new String(TypicalMailGenerator.numbered(number, TEXT_BYTES), StandardCharsets.UTF_8);
    if (random.nextInt(ENCODED_ONE_IN) == 0) {
      message = withEncodedSubject(message);
    }
    String further =
        switch (random.nextInt(KINDS)) {
          case 0 -> "";
          case 1 -> provider(random);
          case 2 -> provider(random) + mailingList(random);
          default -> newsletter(random);
        };
    int from = message.indexOf("\r\nFrom: ") + 2;
    return (message.substring(0, from) + further.replace("\n", "\r\n") + message.substring(from))
        .getBytes(StandardCharsets.UTF_8);
  }

  private static String withEncodedSubject(String message) {
    int start = message.indexOf("\r\nSubject: ") + "\r\nSubject: ".length();
    return message.substring(0, start)
        + "=?UTF-8?Q?Gr=C3=BC=C3=9Fe_aus_K=C3=B6ln:?=\r\n "
        + message.substring(start);
  }

  private static String provider(Random random) {
    return """
        ARC-Seal: i=1; a=rsa-sha256; t=1767600000; cv=none; d=example.net; s=arc;
         b=%s
        ARC-Message-Signature: i=1; a=rsa-sha256; c=relaxed/relaxed; d=example.net; s=arc;
         h=to:subject:message-id:date:from:mime-version; bh=%s;
         b=%s
        ARC-Authentication-Results: i=1; mx.example.net; dkim=pass header.i=@example.net;
         spf=pass smtp.mailfrom=example.net; dmarc=pass header.from=example.net
        %sX-Provider-Message-State: %s
        """
        .formatted(
            base64(random, 256),
            base64(random, 32),
            base64(random, 256),
            received(random),
            base64(random, 450));
  }

  private static String mailingList(Random random) {
    return """
        %s%sSender: "List" <list-bounces@example.org>
        Reply-To: list@example.org
        In-Reply-To: <%x@mail.example.org>
        Precedence: list
        List-Post: <mailto:list@example.org>
        List-Archive: <https://lists.example.org/archives/list/>
        List-Unsubscribe: <https://lists.example.org/options/list>,
         <mailto:list-request@example.org?subject=unsubscribe>
        """
        .formatted(received(random), received(random), random.nextLong());
  }

  private static String newsletter(Random random) {
    return """
        %sReply-To: "Customer service" <reply-%x@news.example.net>
        List-Unsubscribe: <https://news.example.net/unsubscribe/%x%x>
        List-Unsubscribe-Post: List-Unsubscribe=One-Click
        Feedback-ID: %d:campaign:news
        X-Priority: 3
        X-Campaign-Data: %s
        """
        .formatted(
            received(random),
            random.nextLong(),
            random.nextLong(),
            random.nextLong(),
            random.nextInt(1_000_000),
            base64(random, 300));
  }

  private static String received(Random random) {
    return """
        Received: from relay%1$d.example.org (relay%1$d.example.org [203.0.113.%1$d])
         by out.example.net with ESMTPS id %2$x; Mon, 5 Jan 2026 07:59:58 +0100
        """
        .formatted(1 + random.nextInt(250), random.nextLong());
  }

  private static String base64(Random random, int bytes) {
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    return FOLDED_BASE64.encodeToString(data);
  }
}
