package dev.staffetta.junk;

import com.google.common.net.InetAddresses;
import dev.staffetta.authentication.PassedDomains;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds in the header of a message that is kept here what this server wrote when it came in. That
 * ends with the first Received field; what stands below it is by others. So a message has the same
 * origin when it is judged, and whenever its reader teaches by it. Used by one thread, for one
 * header.
 */
public final class OriginReader {
  /** The client's address, which stands behind the name that it gave itself (RFC 5321 4.4). */
  private static final Pattern CLIENT =
      Pattern.compile("\\(\\[(?:IPv6:)?([0-9A-Fa-f:.]{2,45})\\]\\)\\s+by\\s");

  private Optional<Set<String>> verified = Optional.empty();
  private Optional<InetAddress> client = Optional.empty();
  private Optional<String> list = Optional.empty();
  private boolean isComplete;

  /** Whether a field of this name may still tell anything. */
  public boolean wants(String name) {
    return name.equals("list-id")
        ? list.isEmpty()
        : !isComplete && (name.equals("received") || name.equals("authentication-results"));
  }

  /** Takes a field: its name, lower-case, and its value, unfolded. */
  public void field(String name, String value) {
    if (name.equals("list-id") && list.isEmpty()) {
      list = Optional.of(value);
    } else if (name.equals("authentication-results") && !isComplete && verified.isEmpty()) {
      verified = Optional.of(PassedDomains.of(value));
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
  public Origin origin() {
    return isComplete ? new Origin(client, verified.orElse(Set.of()), list) : Origin.UNKNOWN;
  }
}
