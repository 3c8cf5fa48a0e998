package dev.staffetta.mime;

/**
 * Limits on how much of a message's structure is parsed and kept. Content beyond them is not lost:
 * it becomes a single application/octet-stream part, or is omitted from the summary.
 *
 * @param depth parts within parts; a message within a message counts as two
 * @param parts in all
 * @param envelopeBytes kept of the envelopes of a message and those within it, what addresses take
 *     included
 * @param authorBytes kept of the message's own From, what addresses take included: of its own, so
 *     that nothing else hides who wrote it
 * @param contentBytes kept of all Content- fields, what parameters take included: of its own, so
 *     that no crowd of recipients hides an attachment
 * @param fieldBytes kept of a field that is part of the envelope
 * @param mimeFieldBytes kept of a Content- field
 * @param addresses in an address field
 * @param parameters in a field
 */
public record MimeLimits(
    int depth,
    int parts,
    int envelopeBytes,
    int authorBytes,
    int contentBytes,
    int fieldBytes,
    int mimeFieldBytes,
    int addresses,
    int parameters) {
  /**
   * Far above what programs make, and low enough that the worst message's summary takes less than a
   * megabyte.
   */
  public static final MimeLimits DEFAULT =
      new MimeLimits(64, 1500, 320 * 1024, 32 * 1024, 256 * 1024, 128 * 1024, 8 * 1024, 2500, 64);
}
