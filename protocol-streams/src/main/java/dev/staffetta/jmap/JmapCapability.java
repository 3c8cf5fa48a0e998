package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;

/** A server capability, as advertised in the session object (RFC 8620 2). */
public interface JmapCapability {
  /** The capability's URI, such as {@code urn:ietf:params:jmap:core}. */
  String uri();

  /** The value in the session object's {@code capabilities}. */
  default ObjectNode serverProperties(JmapSettings settings) {
    return JmapJson.object();
  }

  /** Whether the capability is also listed for each account, not only for the server. */
  default boolean isAccountCapability() {
    return true;
  }

  /** The value in each account's {@code accountCapabilities}. */
  default ObjectNode accountProperties(JmapSettings settings) {
    return JmapJson.object();
  }
}
