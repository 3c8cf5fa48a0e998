package dev.staffetta.jmap.blob;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Json;
import java.util.List;

/** The blob management capability (RFC 9404 3). */
public enum BlobCapability implements Capability {
  BLOB;

  /** Pieces that one blob may be made of. */
  static final int MOST_SOURCES = 64;

  static final List<String> TYPES = List.of("Email", "Mailbox", "Thread");

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:blob";
  }

  @Override
  public ObjectNode ofAccount(JmapSettings settings) {
    ObjectNode json =
        Json.object()
            .put("maxSizeBlobSet", settings.maxUploadSizeInBytes())
            .put("maxDataSources", MOST_SOURCES);
    json.set("supportedTypeNames", Json.strings(TYPES));
    json.set("supportedDigestAlgorithms", Json.strings(Digests.NAMES));
    return json;
  }
}
