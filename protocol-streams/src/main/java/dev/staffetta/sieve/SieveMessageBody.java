package dev.staffetta.sieve;

import java.util.List;
import java.util.Optional;

/**
 * The body of a mail, as far as scripts look at it (RFC 5173).
 *
 * @param raw as it came, without the header; a char an octet. Empty: there is no body, not even an
 *     empty one (RFC 5173 4)
 * @param parts in order
 * @param texts what a reader sees of it: its texts, without markup
 */
public record SieveMessageBody(Optional<String> raw, List<Part> parts, List<String> texts) {
  /** Of a mail that is only a header, without the empty line behind it. */
  public static final SieveMessageBody NONE =
      new SieveMessageBody(Optional.empty(), List.of(), List.of());

  public SieveMessageBody {
    parts = List.copyOf(parts);
    texts = List.copyOf(texts);
  }

  /**
   * What a script may look at of a part (RFC 5173 5.2).
   *
   * @param type {@code text/plain}, lower-case
   * @param text decoded; of a message within the mail its header. A multipart is here twice, with
   *     what stands before its parts, and with what stands behind them.
   */
  public record Part(String type, String text) {}
}
