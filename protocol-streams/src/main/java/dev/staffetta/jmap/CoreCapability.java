package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;

/** The core capability (RFC 8620 2): the limits on a client's requests. */
public enum CoreCapability implements JmapCapability {
  CORE;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:core";
  }

  @Override
  public ObjectNode serverProperties(JmapSettings settings) {
    ObjectNode json =
        JmapJson.object()
            .put("maxSizeUpload", settings.maxUploadSizeInBytes())
            .put("maxConcurrentUpload", settings.maxConcurrentUploads())
            .put("maxSizeRequest", settings.maxRequestSizeInBytes())
            .put("maxConcurrentRequests", settings.maxConcurrentRequests())
            .put("maxCallsInRequest", settings.maxCallsInRequest())
            .put("maxObjectsInGet", settings.maxObjectsInGet())
            .put("maxObjectsInSet", settings.maxObjectsInSet());
    json.set("collationAlgorithms", JmapJson.strings(QueryArguments.COLLATIONS));
    return json;
  }

  @Override
  public boolean isAccountCapability() {
    return false;
  }
}
