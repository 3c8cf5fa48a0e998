package dev.staffetta.fuzz;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Conversions and cuts of inputs that several targets need. */
final class Inputs {
  /** The line between the two halves of an input that has two, such as a script and a message. */
  static final String DIVIDER = "\n=====\n";

  private Inputs() {}

  /** One byte for each char. */
  static ByteString bytes(String octets) {
    return ByteString.fromString(octets, StandardCharsets.ISO_8859_1);
  }

  /** One char for each byte. */
  static String octets(ByteString bytes) {
    return bytes.decodeString(StandardCharsets.ISO_8859_1);
  }

  /** Turns bare LF into CRLF, so that seeds can be ordinary text files; {@code ~n} is a bare LF. */
  static ByteString withCrlf(ByteString input) {
    return bytes(octets(input).replace("\r\n", "\n").replace("\n", "\r\n").replace("~n", "\n"));
  }

  /** What precedes and what follows the {@link #DIVIDER}. */
  record Halves(ByteString first, ByteString second) {
    static Halves of(ByteString input) {
      int at = octets(input).indexOf(DIVIDER);
      return at < 0
          ? new Halves(input, ByteString.emptyByteString())
          : new Halves(input.take(at + 1), input.drop(at + DIVIDER.length()));
    }
  }

  /** Cuts an input as a network would; where the cuts fall varies with its length. */
  static List<ByteString> segments(ByteString input) {
    int size = 1 + input.size() % 509 + input.size() / 256;
    List<ByteString> segments = new ArrayList<>();
    for (int at = 0; at < input.size(); at += size) {
      segments.add(input.slice(at, at + size).compact());
    }
    return segments;
  }

  /** A file on the class path. */
  static ByteString resource(String name) {
    try {
      return ByteString.fromArrayUnsafe(Resources.toByteArray(Resources.getResource(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
