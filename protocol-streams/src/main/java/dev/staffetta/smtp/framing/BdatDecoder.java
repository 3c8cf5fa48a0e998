package dev.staffetta.smtp.framing;

import dev.staffetta.mime.OctetSearch;
import dev.staffetta.smtp.framing.SmtpFrame.Chunk;
import dev.staffetta.smtp.framing.SmtpFrame.Dropped;
import dev.staffetta.smtp.framing.SmtpFrame.End;
import java.util.Optional;

/**
 * Frames the octets of one BDAT (RFC 3030 2), which have an announced length and no dot-stuffing.
 */
final class BdatDecoder implements SmtpFramer.FrameDecoder {
  private final boolean kept;
  private long remaining;
  private boolean afterCr;
  private boolean clean = true;

  /**
   * @param kept whether the octets are handed on
   * @param afterCr whether the octet before the first was a CR
   */
  BdatDecoder(long octets, boolean kept, boolean afterCr) {
    this.remaining = octets;
    this.kept = kept;
    this.afterCr = afterCr;
  }

  @Override
  public Optional<SmtpFrame> decode(SmtpInputBuffer input) {
    if (remaining == 0) {
      return Optional.of(new End(clean));
    }
    if (!input.advance()) {
      return Optional.empty();
    }
    int length =
        (int) Math.min(Math.min(remaining, SmtpFramer.MAX_CHUNK), input.end - input.position);
    int to = input.position + length;
    remaining -= length;
    if (kept && clean) {
      check(input.octets, input.position, to);
    }
    if (kept && clean) {
      return Optional.of(new Chunk(input.take(to)));
    }
    input.position = to;
    return Optional.of(new Dropped());
  }

  /**
   * BINARYMIME is not offered, so this too is lines that end in CRLF, and what is stored can go out
   * by DATA again.
   */
  private void check(byte[] octets, int from, int to) {
    int at = from;
    while (at < to) {
      if (!afterCr) {
        at = OctetSearch.first('\r', '\n', octets, at, to);
        if (at == to) {
          return;
        }
      }
      byte octet = octets[at++];
      if ((octet == '\n') != afterCr) {
        clean = false;
        return;
      }
      afterCr = octet == '\r';
    }
  }
}
