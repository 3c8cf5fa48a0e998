package dev.staffetta.jmap.blob;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import java.util.List;

/** The blob management capability (RFC 9404 3). */
public enum BlobCapability implements JmapCapability {
  BLOB;

  /** The maximum number of data sources that one blob may be built from. */
  static final int MAX_SOURCES = 64;

  static final List<String> TYPES = List.of("Email", "Mailbox", "Thread");

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:blob";
  }

  @Override
  public ObjectNode accountProperties(JmapSettings settings) {
    ObjectNode json =
        JmapJson.object()
            .put("maxSizeBlobSet", settings.maxUploadSizeInBytes())
            .put("maxDataSources", MAX_SOURCES);
    json.set("supportedTypeNames", JmapJson.strings(TYPES));
    json.set("supportedDigestAlgorithms", JmapJson.strings(BlobDigester.NAMES));
    return json;
  }
}
