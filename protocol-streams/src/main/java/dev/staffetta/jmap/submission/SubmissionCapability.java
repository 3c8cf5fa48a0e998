package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import java.time.Duration;

/** The submission capability (RFC 8621 1.3.2). */
public enum SubmissionCapability implements JmapCapability {
  SUBMISSION;

  /** The maximum delay of a scheduled send. */
  static final Duration MAX_DELAYED_SEND = Duration.ofDays(30);

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:submission";
  }

  @Override
  public ObjectNode accountProperties(JmapSettings settings) {
    ObjectNode json = JmapJson.object().put("maxDelayedSend", MAX_DELAYED_SEND.toSeconds());
    json.putObject("submissionExtensions")
        .putArray("FUTURERELEASE")
        .add(Long.toString(MAX_DELAYED_SEND.toSeconds()));
    return json;
  }
}
