package dev.staffetta.mime;

import dev.staffetta.mime.PartRange.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/**
 * Scans a streamed message to determine which parts must be encoded, and how, to make it 7-bit with
 * lines that SMTP allows (RFC 6152 3, RFC 2045 6). Keeps a few counters per part. Not thread-safe.
 */
public final class EightBitScanner {
  /** RFC 5321 4.5.3.1.6, without the line end. */
  public static final int MAX_LINE_LENGTH = 998;

  /** What of a segment matters. */
  private static final class SegmentStats {
    private long octets;
    private long eightBit;

    /** Those that quoted-printable has to write as three. */
    private long quoted;

    private boolean hasLongLine;
  }

  private final MessageSummary message;
  private final List<PartRange> segments;
  private final SegmentStats[] counts;
  private int current;
  private long offset;

  /** Octets of the current line so far. */
  private int line;

  /** Of a message with this structure. */
  public EightBitScanner(MessageSummary message) {
    this.message = message;
    this.segments = PartRange.of(message);
    this.counts = new SegmentStats[segments.size()];
    for (int i = 0; i < counts.length; i++) {
      counts[i] = new SegmentStats();
    }
  }

  /** Takes the next chunk of the message. */
  public void offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    int at = 0;
    while (at < bytes.length && current < counts.length) {
      int to = (int) Math.min(bytes.length, at + (segments.get(current).end() - offset));
      count(bytes, at, to, counts[current]);
      offset += to - at;
      at = to;
      if (offset >= segments.get(current).end()) {
        current++;
      }
    }
    offset += bytes.length - at;
  }

  private void count(byte[] bytes, int from, int to, SegmentStats count) {
    count.octets += to - from;
    for (int i = from; i < to; i++) {
      byte b = bytes[i];
      if (b == '\n') {
        line = 0;
      } else if (b != '\r' && ++line > MAX_LINE_LENGTH) {
        count.hasLongLine = true;
      }
      if (b < 0) {
        count.eightBit++;
      } else if (b == '=' || b == 0x7f || (b < ' ' && b != '\r' && b != '\n' && b != '\t')) {
        count.quoted++;
      }
    }
  }

  /** Whether a body, or a header that may be folded, has a line that is too long for SMTP. */
  public boolean hasLongLines() {
    return IntStream.range(0, counts.length).anyMatch(i -> hasLongLine(i) || isToBeFolded(i));
  }

  private boolean isToBeFolded(int segment) {
    return segments.get(segment).kind() == Kind.HEADER
        && !segments.get(segment).isSigned()
        && counts[segment].hasLongLine;
  }

  private boolean hasLongLine(int segment) {
    return segments.get(segment).kind() == Kind.BODY && counts[segment].hasLongLine;
  }

  /** The message has ended. */
  public SevenBitEncodingPlan finish() {
    if (offset != message.size()) {
      return SevenBitEncodingPlan.impossible(
          "its MIME structure does not match the stored message");
    }
    List<Optional<String>> encodings = new ArrayList<>();
    for (int i = 0; i < counts.length; i++) {
      PartRange segment = segments.get(i);
      if (counts[i].eightBit == 0 && !hasLongLine(i)) {
        encodings.add(Optional.empty());
        continue;
      }
      Optional<String> obstacle = obstacle(segment);
      if (obstacle.isPresent()) {
        return SevenBitEncodingPlan.impossible(obstacle.get());
      }
      encodings.add(
          segment.kind() == Kind.BODY
              ? Optional.of(encoding(segment.part(), counts[i]))
              : Optional.empty());
    }
    return SevenBitEncodingPlan.of(
        segments,
        encodings,
        IntStream.range(0, counts.length)
            .filter(this::isToBeFolded)
            .boxed()
            .collect(Collectors.toSet()),
        SevenBitEncodingPlan.Width.SEVEN_BIT);
  }

  private Optional<String> obstacle(PartRange segment) {
    ContentType type = segment.part().type();
    if (segment.isSigned()) {
      return Optional.of("signed content (multipart/signed) must not be changed in transit");
    }
    return switch (segment.kind()) {
      case HEADER ->
          Optional.of(
              segment.isOfMessage()
                  ? "the header of an embedded message is not ASCII"
                  : "the header of a body part is not ASCII");
      // What stands before, between and behind parts is for nobody; but a boundary is for all.
      case BETWEEN ->
          type.parameter("boundary").filter(b -> !isAscii(b)).isPresent()
              ? Optional.of("a multipart boundary is not ASCII")
              : Optional.empty();
      case BODY -> bodyObstacle(segment, type);
    };
  }

  private Optional<String> bodyObstacle(PartRange segment, ContentType type) {
    if (type.is("message") || type.is("multipart")) {
      // RFC 2045 6.4: these may not have an encoding.
      return Optional.of(
          "a part of type " + type.type() + "/" + type.subtype() + " must not be encoded");
    }
    if (segment.isBeyondLimits(segments)) {
      return Optional.of("it has too many parts, or they are nested too deeply");
    }
    return switch (segment.part().encoding().orElse("8bit")) {
      case "7bit", "8bit", "binary", "quoted-printable", "base64" -> Optional.empty();
      default ->
          Optional.of(
              "a body part has the unknown encoding " + segment.part().encoding().orElse(""));
    };
  }

  private static boolean isAscii(String text) {
    return StandardCharsets.US_ASCII.newEncoder().canEncode(text);
  }

  /** The one that it has, wrongly; for text the shorter one; for all else base64. */
  private static String encoding(BodyPart part, SegmentStats count) {
    String has = part.encoding().orElse("8bit");
    if (has.equals("base64") || has.equals("quoted-printable")) {
      return has;
    }
    boolean isShorterQuoted = 2 * (count.eightBit + count.quoted) <= count.octets / 3;
    return part.type().is("text") && isShorterQuoted ? "quoted-printable" : "base64";
  }
}
