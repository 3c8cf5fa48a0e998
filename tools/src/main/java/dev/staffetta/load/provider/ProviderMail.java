package dev.staffetta.load.provider;

import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.ZipfMailGenerator;
import dev.staffetta.load.MailSource;
import dev.staffetta.load.SigningDomain;
import dev.staffetta.load.aged.AgedAccount;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The messages, generated and signed before the measurement. Thread-safe. */
final class ProviderMail {
  static final String SENDER = "load@client.example.net";

  /** Accounts whose numbers are equal modulo this begin with the same mail. */
  static final int GROUPS = 24;

  /** Of spam, and again of ham. */
  static final int TRAINING_SAMPLES = 20;

  private static final int SIZES = 200;
  private static final int OLD_MESSAGE_BYTES = 2_000;

  private final List<Integer> sizes = MailSource.realisticSizes(SIZES);
  private final List<byte[]> inbound;
  private final List<AgedAccount> agedByGroup;
  private final List<byte[]> old;
  private final List<byte[]> newestByGroup;

  ProviderMail(SigningDomain sender, int initialMessages, int agedMedian) {
    agedByGroup = AgedAccount.population(GROUPS, agedMedian, 1);
    Random random = new Random(1);
    List<byte[]> signed =
        sender.signed(
            Stream.of(
                    sizes,
                    MailSource.realisticSizes(GROUPS),
                    Collections.nCopies(initialMessages - 1, OLD_MESSAGE_BYTES))
                .flatMap(List::stream)
                .map(size -> RealisticMail.message(random, size))
                .toList());
    inbound = signed.subList(0, SIZES);
    newestByGroup = signed.subList(SIZES, SIZES + GROUPS);
    old = signed.subList(SIZES + GROUPS, signed.size());
  }

  AgedAccount aged(int account) {
    return agedByGroup.get(account % GROUPS);
  }

  /**
   * What an account receives after its aged mail. Only the newest is ever fetched, so the others
   * are small.
   */
  List<byte[]> initial(int account) {
    return Stream.concat(old.stream(), Stream.of(newestByGroup.get(account % GROUPS))).toList();
  }

  byte[] inbound(int number) {
    return inbound.get(number % SIZES);
  }

  List<ByteBuffer> outbound(int number, String from, String to) {
    String header =
        """
        From: <%s>\r
        To: <%s>\r
        Subject: report\r
        Date: Tue, 24 Nov 2026 12:00:00 +0000\r
        Message-ID: <%d@example.com>\r
        %s\r
        """
            .formatted(from, to, number, RealisticMail.MIME_FIELDS);
    List<ByteBuffer> parts = new ArrayList<>();
    parts.add(ByteBuffer.wrap(header.getBytes(StandardCharsets.US_ASCII)));
    parts.addAll(RealisticMail.bodyParts(new Random(number), sizes.get(number % SIZES)));
    return parts;
  }

  static byte[] trainingSample(int number, boolean isSpam) {
    return isSpam
        ? ZipfMailGenerator.numbered(number, true, 4_000)
        : RealisticMail.message(new Random(-1L - number), 4_000);
  }
}
