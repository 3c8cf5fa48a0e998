package dev.staffetta.imap.fetch;

import dev.staffetta.mime.TransferDecoder;
import dev.staffetta.wire.NulReplacer;
import org.apache.pekko.util.ByteString;

/**
 * Extracts a section of a message that is transfer-encoded in a part's body. Used by one thread,
 * for one part.
 */
final class EncodedSectionExtractor implements ByteTransform {
  private final ByteTransform decoder;
  private final ByteTransform cut;
  private final ByteTransform section;
  private final FetchDataFormat form;

  /**
   * @param stretch of the message, where the section lies
   * @param section what is done to that stretch besides
   */
  EncodedSectionExtractor(
      TransferDecoder decoder, SectionRange stretch, ByteTransform section, FetchDataFormat form) {
    this.decoder = new TransferEncodingDecoder(decoder);
    this.cut = new ByteRangeFilter(stretch);
    this.section = section;
    this.form = form;
  }

  @Override
  public ByteString offer(ByteString chunk) {
    return section(decoder.offer(chunk));
  }

  @Override
  public ByteString finish() {
    return section(decoder.finish()).concat(section.finish());
  }

  private ByteString section(ByteString decoded) {
    ByteString stretch = cut.offer(decoded);
    // What was encoded may have had any octet.
    ByteString allowed = form == FetchDataFormat.TEXT ? NulReplacer.withoutNul(stretch) : stretch;
    return allowed.isEmpty() ? allowed : section.offer(allowed);
  }
}
