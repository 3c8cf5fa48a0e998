package dev.staffetta.dmarc;

import dev.staffetta.mime.HeaderFieldReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Extracts the author domains and the mailing list identifier of a message while it is received.
 * Used by one thread at a time.
 */
public final class AuthorDomainExtractor {
  private final List<String> fields = new ArrayList<>();
  private Optional<String> list = Optional.empty();
  private final HeaderFieldReader reader = new HeaderFieldReader(this::take);

  private void take(String name, String value) {
    // One more than counts, so that it is known.
    if (name.equals("from") && fields.size() <= AuthorDomains.MAX_DOMAINS) {
      fields.add(value);
    } else if (name.equals("list-id") && list.isEmpty()) {
      list = Optional.of(value);
    }
  }

  /** The next octets of the message. */
  public void offer(ByteString chunk) {
    reader.offer(chunk.toArrayUnsafe());
  }

  /** The message has ended. */
  public AuthorDomains finish() {
    reader.finish();
    return AuthorDomains.of(fields);
  }

  /** What a mailing list calls itself (RFC 2919), once the message has ended. */
  public Optional<String> listId() {
    return list;
  }
}
