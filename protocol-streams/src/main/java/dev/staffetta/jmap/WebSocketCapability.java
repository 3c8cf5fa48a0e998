package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;

/**
 * The capability for requests, responses and change notifications over one WebSocket (RFC 8887 3).
 */
public enum WebSocketCapability implements JmapCapability {
  WEB_SOCKET;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:websocket";
  }

  /**
   * The URL is added with the other session URLs, since it depends on how the client reaches the
   * server.
   */
  @Override
  public ObjectNode serverProperties(JmapSettings settings) {
    return JmapJson.object().put("supportsPush", true);
  }

  @Override
  public boolean isAccountCapability() {
    return false;
  }
}
