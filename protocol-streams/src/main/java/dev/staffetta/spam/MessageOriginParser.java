package dev.staffetta.spam;

import com.google.common.net.InetAddresses;
import dev.staffetta.authentication.PassedDomainsParser;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines the origin of a stored message from the header fields that this server added on
 * receipt. These end with the first Received field; everything below it was written by others. A
 * message therefore has the same origin when it is classified and whenever its user trains with it.
 * Not thread-safe; one instance per header.
 */
public final class MessageOriginParser {
  /** The client's address, which stands behind the name that it gave itself (RFC 5321 4.4). */
  private static final Pattern CLIENT =
      Pattern.compile("\\(\\[(?:IPv6:)?([0-9A-Fa-f:.]{2,45})\\]\\)\\s+by\\s");

  /** Stands above the results of the inbound checks if a Sieve script has changed the message. */
  private static final String EDITED_BY = "x-staffetta-edited-by";

  private Optional<Set<String>> verified = Optional.empty();
  private Optional<InetAddress> client = Optional.empty();
  private Optional<String> list = Optional.empty();
  private boolean isComplete;

  /** Whether a field of this name may still tell anything. */
  public boolean wants(String name) {
    return name.equals("list-id")
        ? list.isEmpty()
        : !isComplete
            && (name.equals("received")
                || name.equals("authentication-results")
                || name.equals(EDITED_BY));
  }

  /** Takes a field: its name, lower-case, and its value, unfolded. */
  public void field(String name, String value) {
    if (name.equals("list-id") && list.isEmpty()) {
      list = Optional.of(value);
    } else if (name.equals("authentication-results") && !isComplete && verified.isEmpty()) {
      verified = Optional.of(PassedDomainsParser.of(value));
    } else if (name.equals(EDITED_BY)) {
      isComplete = true;
    } else if (name.equals("received") && !isComplete) {
      isComplete = true;
      Matcher found = CLIENT.matcher(value);
      client =
          found.find() && InetAddresses.isInetAddress(found.group(1))
              ? Optional.of(InetAddresses.forString(found.group(1)))
              : Optional.empty();
    }
  }

  /** Whether nothing that this server wrote comes any more. */
  boolean isComplete() {
    return isComplete;
  }

  /** What was found; a message that did not come from another server has none. */
  public MessageOrigin origin() {
    return isComplete
        ? new MessageOrigin(client, verified.orElse(Set.of()), list)
        : MessageOrigin.UNKNOWN;
  }
}
