package dev.staffetta.limits;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataType;
import dev.staffetta.smtp.message.ServerHeaderFormatter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The warning for one crossing of the threshold.
 *
 * @param id of the message, by which the INBOX recognizes a repeated delivery
 */
record QuotaWarning(
    ContentId id, Instant time, long usedBytes, long limitBytes, boolean isDelivered) {
  private static final int ENCODED_BYTES = 5 * Long.BYTES + 1;
  private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

  static AccountDataCodec<Optional<QuotaWarning>> codec(AccountDataType type) {
    return AccountDataCodec.optional(type, QuotaWarning::decode, QuotaWarning::encode);
  }

  private static QuotaWarning decode(ByteString stored) {
    ByteBuffer in = stored.asByteBuffer();
    return new QuotaWarning(
        new ContentId(in.getLong(), in.getLong()),
        Instant.ofEpochSecond(in.getLong()),
        in.getLong(),
        in.getLong(),
        in.get() != 0);
  }

  private ByteString encode() {
    return ByteString.fromByteBuffer(
        ByteBuffer.allocate(ENCODED_BYTES)
            .putLong(id.high())
            .putLong(id.low())
            .putLong(time.getEpochSecond())
            .putLong(usedBytes)
            .putLong(limitBytes)
            .put((byte) (isDelivered ? 1 : 0))
            .flip());
  }

  QuotaWarning delivered() {
    return new QuotaWarning(id, time, usedBytes, limitBytes, true);
  }

  /**
   * Builds the warning message.
   *
   * @param isOfDomain whether it is about the storage of the account's domain
   */
  ByteString message(AccountId to, boolean isOfDomain) {
    String subject = isOfDomain ? "The storage of " + to.domain() : "Your mailbox";
    long percent = Math.min(100, (long) (100.0 * usedBytes / Math.max(1, limitBytes)));
    String text =
        String.join(
            "\r\n",
            "Return-Path: <>",
            "From: Mail System <postmaster@" + to.domain() + ">",
            "To: <" + to.address() + ">",
            "Subject: Quota warning: "
                + (isOfDomain ? to.domain() : "your mailbox")
                + " is "
                + percent
                + "% full",
            "Date: " + ServerHeaderFormatter.date(time),
            "Message-ID: <" + id + "@" + to.domain() + ">",
            "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=us-ascii",
            "",
            subject
                + " is "
                + percent
                + "% full: "
                + size(usedBytes)
                + " of "
                + size(limitBytes)
                + " are used.",
            "Once it is full, new mail is not accepted.",
            "",
            "To free space, delete messages and empty the Trash and Junk folders,",
            "or ask your " + (isOfDomain ? "provider" : "administrator") + " for a higher limit.",
            "");
    return ByteString.fromString(text, StandardCharsets.UTF_8);
  }

  private static String size(long bytes) {
    double amount = bytes / 1024.0;
    int unit = 0;
    for (; amount >= 1024 && unit < UNITS.size() - 1; unit++) {
      amount /= 1024;
    }
    return String.format(Locale.ROOT, "%.1f %s", amount, UNITS.get(unit));
  }
}
