package dev.staffetta.load;

import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Generates typical mail: several senders, threads, trace headers, text and HTML. The same number
 * gives the same message.
 */
final class TypicalMailGenerator {
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, d MMM yyyy HH:mm:ss Z", Locale.ROOT);
  private static final OffsetDateTime FIRST =
      OffsetDateTime.of(2026, 1, 5, 8, 0, 0, 0, ZoneOffset.ofHours(1));

  private static final List<String> WORDS =
      List.of(
          "meeting",
          "invoice",
          "tomorrow",
          "the",
          "answer",
          "to",
          "your",
          "question",
          "about",
          "travel",
          "and",
          "budget",
          "we",
          "should",
          "talk",
          "before",
          "Friday",
          "draft",
          "of",
          "contract",
          "please",
          "read",
          "it",
          "thanks",
          "for",
          "photos",
          "summer",
          "in",
          "garden",
          "order",
          "is",
          "on",
          "its",
          "way");

  private static final int SIGNATURE_BYTES = 256;
  private static final int MINUTES_BETWEEN = 37;

  private TypicalMailGenerator() {}

  /** A message with slightly more than {@code textBytes} of text, plus an HTML part. */
  static byte[] numbered(int number, int textBytes) {
    Random random = new Random(number);
    String date = DATE.format(FIRST.plusMinutes((long) MINUTES_BETWEEN * number));
    String sender = "person" + random.nextInt(200);
    byte[] signature = new byte[SIGNATURE_BYTES];
    random.nextBytes(signature);
    String text = text(random, textBytes / 2);
    int first = number - number % 5;
    String references =
        first == number ? "" : "References: <%d@mail.example.net>\n".formatted(first);
    return """
    Return-Path: <%1$s@example.net>
    Received: from mx2.example.com (mx2.example.com [192.0.2.25]) by store.example.com
     with LMTP id q%2$d for <somebody@example.com>; %3$s
    Received: from out.example.net (out.example.net [198.51.100.7])
     (using TLSv1.3 with cipher TLS_AES_256_GCM_SHA384) by mx2.example.com
     with ESMTPS id m%2$d for <somebody@example.com>; %3$s
    DKIM-Signature: v=1; a=rsa-sha256; c=relaxed/relaxed; d=example.net; s=mail;
     h=from:to:subject:date:message-id:references; bh=47DEQpj8HBSa+/TImW+5JCeuQeR;
     b=%4$s
    Authentication-Results: mx2.example.com; dkim=pass header.d=example.net;
     spf=pass smtp.mailfrom=example.net
    From: "Person of %1$s" <%1$s@example.net>
    To: Somebody <somebody@example.com>, another@example.com
    Cc: list@example.org
    Subject: %5$s
    Date: %3$s
    Message-ID: <%2$d@mail.example.net>
    %6$sList-Id: <list.example.org>
    User-Agent: Mail 12.3
    MIME-Version: 1.0
    Content-Type: multipart/alternative; boundary="=_%2$d"

    --=_%2$d
    Content-Type: text/plain; charset=utf-8

    %7$s
    --=_%2$d
    Content-Type: text/html; charset=utf-8

    <html><body><p>%7$s</p></body></html>
    --=_%2$d--
    """
        .formatted(
            sender,
            number,
            date,
            Base64.getMimeEncoder(72, "\n ".getBytes(StandardCharsets.US_ASCII))
                .encodeToString(signature),
            subject(first),
            references,
            text)
        .replace("\n", "\r\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  private static String subject(int conversation) {
    Random random = new Random(-1L - conversation);
    return WORDS.get(random.nextInt(WORDS.size()))
        + " "
        + text(random, 20).strip()
        + " "
        + conversation;
  }

  private static String text(Random random, int bytes) {
    StringBuilder text = new StringBuilder(bytes + 100);
    int line = 0;
    while (text.length() < bytes) {
      String word = WORDS.get(random.nextInt(WORDS.size()));
      text.append(word);
      line += word.length() + 1;
      text.append(line > 66 ? '\n' : ' ');
      line = line > 66 ? 0 : line;
    }
    return text.toString();
  }
}
