package dev.staffetta.mime;

import dev.staffetta.mime.PartRange.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * Scans a streamed message for parts that contain NUL, as binary parts may (RFC 2045 2.9), and that
 * must be encoded where NUL is not allowed. Not thread-safe.
 */
public final class NulScanner {
  private final List<PartRange> segments;
  private final boolean[] hasNul;
  private int current;
  private long offset;

  /** Of a message with this structure. */
  public NulScanner(MessageSummary message) {
    segments = PartRange.of(message);
    hasNul = new boolean[segments.size()];
  }

  /** Takes the next chunk of the message. */
  public void offer(ByteString chunk) {
    int at = chunk.indexOf((byte) 0);
    while (at >= 0) {
      while (current < hasNul.length - 1 && offset + at >= segments.get(current).end()) {
        current++;
      }
      hasNul[current] = true;
      // The next one that tells something new is behind this segment.
      long next = segments.get(current).end() - offset;
      at = next < chunk.size() ? chunk.indexOf((byte) 0, (int) Math.max(next, at + 1L)) : -1;
    }
    offset += chunk.size();
  }

  /** How the message is written without NUL; the message has ended. */
  public SevenBitEncodingPlan finish() {
    List<Optional<String>> encodings = new ArrayList<>();
    for (int i = 0; i < hasNul.length; i++) {
      PartRange segment = segments.get(i);
      if (!hasNul[i]) {
        encodings.add(Optional.empty());
      } else if (isToBeEncoded(segment)) {
        encodings.add(Optional.of("base64"));
      } else {
        return SevenBitEncodingPlan.impossible(
            "a NUL occurs where no transfer encoding can be applied");
      }
    }
    return SevenBitEncodingPlan.of(
        segments, encodings, Set.of(), SevenBitEncodingPlan.Width.EIGHT_BIT);
  }

  /** RFC 2045 6.4: no multipart or message; and not a byte of what is signed may change. */
  private boolean isToBeEncoded(PartRange segment) {
    ContentType type = segment.part().type();
    return segment.kind() == Kind.BODY
        && !segment.isSigned()
        && !segment.isBeyondLimits(segments)
        && !type.is("message")
        && !type.is("multipart")
        && TransferDecoder.isKnown(segment.part().encoding());
  }
}
