package dev.staffetta.sieve;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of one execution of a script on one message: its findings and actions so far. Not
 * thread-safe.
 */
final class SieveExecution {
  private static final int EFFORT_PER_FIELD_NAME = 8;

  private final SieveMessage mail;
  private final SieveActionCollector decisions = new SieveActionCollector();
  private final Map<String, String> variables = new HashMap<>();

  /** What the last pattern matched, then what its wildcards stood for (RFC 5229 3.2). */
  private List<String> matched = List.of();

  private int effort;
  private boolean isStopped;

  SieveExecution(SieveMessage mail) {
    this.mail = mail;
  }

  SieveMessage mail() {
    return mail;
  }

  SieveActionCollector decisions() {
    return decisions;
  }

  /** Whether nothing more of the script is to be run. */
  boolean isStopped() {
    return isStopped;
  }

  void stop() {
    isStopped = true;
  }

  /** Counts octets that are looked at; too many are a fault. */
  void chargeOctets(int octets) throws SieveRuntimeException {
    effort += octets;
    if (effort > SieveLimits.MAX_SCANNED_OCTETS) {
      throw new SieveRuntimeException(
          "the script exceeds the limit on comparisons for one message");
    }
  }

  /** Counts one search for a name among all header fields. */
  void lookAtFieldNames() throws SieveRuntimeException {
    chargeOctets(EFFORT_PER_FIELD_NAME * mail.header().size());
  }

  /** The value of a variable by its name in lower case; an empty text: it was never set. */
  String variable(String name) {
    return variables.getOrDefault(name, "");
  }

  /** Sets a variable; what is too long is cut (RFC 5229 6). */
  void variable(String name, String value) {
    variables.put(name, OctetStrings.truncate(value, SieveLimits.MAX_VARIABLE_OCTETS));
  }

  /** What a wildcard of the last match stood for; an empty text: it had no such one. */
  String matched(int wildcard) {
    return wildcard < matched.size() ? matched.get(wildcard) : "";
  }

  void setMatchVariables(List<String> match) {
    matched = match;
  }
}
