package dev.staffetta.web;

import io.nayuki.qrcodegen.DataTooLongException;
import io.nayuki.qrcodegen.QrCode;
import io.nayuki.qrcodegen.QrSegment;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Encodes text as a QR code (ISO/IEC 18004) for webmail to draw. */
final class QrCodes {
  /** Any mask is valid; a fixed one makes the result comparable with other encoders. */
  private static final int MASK = 0;

  private QrCodes() {}

  /**
   * Returns the rows of the code, with {@code #} for a dark module and {@code .} for a light one,
   * or no rows if the text is too long. Uses the lowest error correction level, which is enough on
   * a screen.
   */
  static List<String> rows(String text) {
    try {
      QrCode code =
          QrCode.encodeSegments(
              QrSegment.makeSegments(text),
              QrCode.Ecc.LOW,
              QrCode.MIN_VERSION,
              QrCode.MAX_VERSION,
              MASK,
              /* boostEcl= */ false);
      return IntStream.range(0, code.size).mapToObj(y -> row(code, y)).toList();
    } catch (DataTooLongException e) {
      return List.of();
    }
  }

  private static String row(QrCode code, int y) {
    return IntStream.range(0, code.size)
        .mapToObj(x -> code.getModule(x, y) ? "#" : ".")
        .collect(Collectors.joining());
  }
}
