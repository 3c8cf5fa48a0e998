package dev.staffetta.admin.audit;

import dev.staffetta.admin.endpoint.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One request in the audit log. The components are its stored JSON format.
 *
 * @param id unique among the records of a millisecond
 * @param action the id of the endpoint
 * @param account the account that the request concerned
 * @param details parameters, and the body fields that the endpoint declares as audited
 * @param status the HTTP status; empty while the request runs, or if its node died
 */
record AuditRecord(
    long millis,
    long id,
    String node,
    Actor actor,
    String client,
    String action,
    List<String> domains,
    Optional<Account> account,
    Map<String, String> details,
    Optional<Integer> status) {

  /**
   * Who made a request.
   *
   * @param id a token's id or an account's key
   * @param name a token's name, or an account's address at the time
   */
  record Actor(Caller.Kind kind, String id, String name, boolean operator) {}

  /** An account, with its address at the time. */
  record Account(String key, String address) {}

  /** The record's chronological sort key, also used as the query cursor. */
  String position() {
    return "%016x%016x".formatted(millis, id);
  }

  /**
   * The result: ok, denied, failed or unknown. Unknown covers timeouts, after which the change may
   * have been made.
   */
  String result() {
    int code = status.orElse(500);
    if (code < 400) {
      return "ok";
    }
    if (code == 403) {
      return "denied";
    }
    return code < 500 ? "failed" : "unknown";
  }
}
