package dev.staffetta.load;

import dev.staffetta.client.RealisticMail;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Messages for a measured load, each with a Message-ID of its own. They are put together from
 * slices of arrays that were generated before, since the load generator shares the server's cores.
 * Thread-safe.
 */
public final class MailSource {
  private static final int TEMPLATES = 500;
  private static final int SAMPLES_PER_SIZE = 400;
  private static final int CONVERSATION_LENGTH = 5;
  private static final long SEED = 1;

  /** Above the numbers of the messages that mailboxes are filled with. */
  private static final AtomicLong NEXT_ID = new AtomicLong(10_000_000);

  /** A {@link TypicalMailGenerator} message around its Message-ID and References. */
  private record Template(ByteBuffer beforeId, ByteBuffer afterId, ByteBuffer mimeFieldsAndBody) {
    static Template of(byte[] message) {
      String text = new String(message, StandardCharsets.ISO_8859_1);
      int afterId = text.indexOf("List-Id:");
      int mime = text.indexOf("MIME-Version:");
      ByteBuffer all = ByteBuffer.wrap(message);
      return new Template(
          all.slice(0, text.indexOf("Message-ID:")),
          all.slice(afterId, mime - afterId),
          all.slice(mime, message.length - mime));
    }
  }

  private final List<Template> templates;

  /** Message sizes in sending order; empty if the templates' bodies are sent. */
  private final List<Integer> sizes;

  private MailSource(int textBytes, List<Integer> sizes) {
    this.templates =
        IntStream.range(0, TEMPLATES)
            .mapToObj(number -> Template.of(TypicalMailGenerator.numbered(number, textBytes)))
            .toList();
    this.sizes = sizes;
  }

  /** Messages with this much text. */
  static MailSource typical(int textBytes) {
    return new MailSource(textBytes, List.of());
  }

  /**
   * {@link RealisticMail} in a repeating sequence of sizes. Each size is the mean of an equal share
   * of the distribution: a plain sample of a few hundred would have a mean that is far off.
   */
  static MailSource realistic(int cycleLength) {
    return new MailSource(0, realisticSizes(cycleLength));
  }

  /** The sizes of {@link #realistic}, in sending order. */
  public static List<Integer> realisticSizes(int cycleLength) {
    Random random = new Random(SEED);
    int[] samples =
        IntStream.generate(() -> RealisticMail.size(random))
            .limit((long) cycleLength * SAMPLES_PER_SIZE)
            .sorted()
            .toArray();
    List<Integer> sizes = new ArrayList<>();
    for (int end = samples.length; end > 0; end -= SAMPLES_PER_SIZE) {
      sizes.add((int) Arrays.stream(samples, end - SAMPLES_PER_SIZE, end).average().orElseThrow());
    }
    // The largest stays first, so that a round does not end with one connection at work.
    Collections.shuffle(sizes.subList(1, cycleLength), random);
    return List.copyOf(sizes);
  }

  /** Loads that send a multiple of this many messages have the same mix of sizes. */
  int cycleLength() {
    return Math.max(1, sizes.size());
  }

  /** The message at this position of a load. Its size is about the same at each call. */
  List<ByteBuffer> message(int position) {
    long id = NEXT_ID.getAndIncrement();
    long first = id - id % CONVERSATION_LENGTH;
    String references = first == id ? "" : "References: <" + first + "@mail.example.net>\r\n";
    Template template = templates.get(position % TEMPLATES);
    List<ByteBuffer> parts = new ArrayList<>();
    parts.add(template.beforeId());
    parts.add(ascii("Message-ID: <" + id + "@mail.example.net>\r\n" + references));
    parts.add(template.afterId());
    if (sizes.isEmpty()) {
      parts.add(template.mimeFieldsAndBody());
    } else {
      parts.add(ascii(RealisticMail.MIME_FIELDS + "\r\n"));
      int bodyBytes = sizes.get(position % sizes.size()) - (int) sizeInBytes(parts);
      parts.addAll(RealisticMail.bodyParts(new Random(id), Math.max(0, bodyBytes)));
    }
    return parts;
  }

  static long sizeInBytes(List<ByteBuffer> parts) {
    long bytes = 0;
    for (ByteBuffer part : parts) {
      bytes += part.remaining();
    }
    return bytes;
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }
}
