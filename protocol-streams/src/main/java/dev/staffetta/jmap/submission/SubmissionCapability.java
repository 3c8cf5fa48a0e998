package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Json;
import java.time.Duration;

/** The submission capability (RFC 8621 1.3.2). */
public enum SubmissionCapability implements Capability {
  SUBMISSION;

  /** How long a mail may wait to be sent. */
  static final Duration LONGEST_HOLD = Duration.ofDays(30);

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:submission";
  }

  @Override
  public ObjectNode ofAccount(JmapSettings settings) {
    ObjectNode json = Json.object().put("maxDelayedSend", LONGEST_HOLD.toSeconds());
    json.putObject("submissionExtensions")
        .putArray("FUTURERELEASE")
        .add(Long.toString(LONGEST_HOLD.toSeconds()));
    return json;
  }
}
