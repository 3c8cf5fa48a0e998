package dev.staffetta.jmap.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import dev.staffetta.jmap.JmapJson;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/** The states of all accounts that a user can access, as push reports them (RFC 8620 7.1). */
public record PushStates(SortedMap<String, DataTypeStates> byAccountId) {
  /** No states are known yet. */
  public static final PushStates UNKNOWN = new PushStates(Collections.emptySortedMap());

  /** An id for this set of states, the same on every node. */
  public String id() {
    return Hashing.sha256()
        .hashString(byAccountId.toString(), StandardCharsets.UTF_8)
        .toString()
        .substring(0, 16);
  }

  /**
   * The states that a client is assumed to have: these, or {@link #UNKNOWN} if its id differs.
   *
   * @param lastEventId the id of the last states that the client received; empty if it has just
   *     fetched these
   */
  public PushStates asKnown(Optional<String> lastEventId) {
    return lastEventId.filter(id -> !id.equals(id())).isPresent() ? UNKNOWN : this;
  }

  /** The StateChange object; empty if no type that the client wants has changed. */
  public Optional<ObjectNode> changeSince(PushStates before, Predicate<String> isWanted) {
    ObjectNode accounts = JmapJson.object();
    byAccountId.forEach(
        (id, states) -> {
          ObjectNode changed =
              states.changedSince(
                  before.byAccountId.getOrDefault(id, DataTypeStates.UNKNOWN), isWanted);
          if (!changed.isEmpty()) {
            accounts.set(id, changed);
          }
        });
    return accounts.isEmpty()
        ? Optional.empty()
        : Optional.of(JmapJson.object().put("@type", "StateChange").set("changed", accounts));
  }
}
