package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;

/** A server capability, as advertised in the session object (RFC 8620 2). */
public interface JmapCapability {
  /** Its name, such as {@code urn:ietf:params:jmap:core}. */
  String uri();

  /** What the session object says of it. */
  default ObjectNode serverProperties(JmapSettings settings) {
    return JmapJson.object();
  }

  /** Whether accounts have it, not the server alone. */
  default boolean isAccountCapability() {
    return true;
  }

  /** What the session object says of it for each account. */
  default ObjectNode accountProperties(JmapSettings settings) {
    return JmapJson.object();
  }
}
