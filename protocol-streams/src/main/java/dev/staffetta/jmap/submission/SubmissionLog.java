package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * An account's recent and pending submissions. {@code state} is a number that grows with each
 * change, and each entry records the states at which it was created and last changed. Only the
 * newest sent submissions are kept. Mutable; used within one read or change.
 */
final class SubmissionLog {
  static final AccountDataCodec<SubmissionLog> CODEC =
      AccountDataCodec.of(
          AccountDataTypes.SUBMISSIONS,
          SubmissionLog::decode,
          log -> Optional.of(ByteString.fromArrayUnsafe(JmapJson.write(log.json))));

  /** The maximum number of finished entries kept, and of removed ids kept. */
  private static final int MAX_RETAINED = 200;

  /** The maximum number of unsent submissions. */
  private static final int MAX_UNSENT = 200;

  /** Leaves room for the list of removed ids to grow, and for what a retry records. */
  private static final int MAX_BYTES = AccountDataTypes.SUBMISSIONS.maxSizeInBytes() - (32 << 10);

  /** Leaves room for what is added to each submission when it is due. */
  private static final int MAX_UNSENT_BYTES = MAX_BYTES - MAX_UNSENT * 400;

  private final ObjectNode json;

  private SubmissionLog(ObjectNode json) {
    this.json = json;
  }

  private static SubmissionLog decode(Optional<ByteString> stored) {
    return new SubmissionLog(
        stored
            .map(bytes -> (ObjectNode) JmapJson.read(bytes.toArray()))
            .orElseGet(
                () -> {
                  ObjectNode empty = JmapJson.object().put("state", 0);
                  empty.putObject("entries");
                  empty.putArray("gone");
                  return empty;
                }));
  }

  String state() {
    return json.path("state").asText();
  }

  private ObjectNode entries() {
    return (ObjectNode) json.get("entries");
  }

  /** All submissions as clients see them, the oldest first. */
  Map<String, ObjectNode> all() {
    Map<String, ObjectNode> all = new LinkedHashMap<>();
    entries()
        .properties()
        .forEach(each -> all.put(each.getKey(), (ObjectNode) each.getValue().get("submission")));
    return all;
  }

  Optional<ObjectNode> find(String id) {
    return Optional.ofNullable((ObjectNode) entries().path(id).get("submission"));
  }

  List<ObjectNode> unsent() {
    return all().values().stream().filter(SubmissionLog::isUnsent).toList();
  }

  /** Whether one more submission may wait to be sent. */
  boolean hasRoomFor(ObjectNode submission) {
    List<ObjectNode> unsent = unsent();
    return unsent.size() < MAX_UNSENT
        && unsent.stream().mapToInt(SubmissionLog::sizeInBytes).sum() + sizeInBytes(submission)
            <= MAX_UNSENT_BYTES;
  }

  static boolean isPending(ObjectNode submission) {
    return submission.path("undoStatus").asText().equals("pending");
  }

  /** Whether it is pending, or is due and has neither been sent nor refused for good. */
  static boolean isUnsent(ObjectNode submission) {
    return isPending(submission) || submission.has("isSending");
  }

  /** Adds or replaces a submission. */
  void put(ObjectNode submission) {
    String id = submission.get("id").asText();
    long now = incrementState();
    ObjectNode entry = JmapJson.object();
    entry.put("created", entries().path(id).path("created").asLong(now)).put("changed", now);
    entry.set("submission", submission);
    entries().set(id, entry);
    pruneOldEntries();
  }

  private void pruneOldEntries() {
    List<String> sent = new ArrayList<>();
    all()
        .forEach(
            (id, submission) -> {
              if (!isUnsent(submission)) {
                sent.add(id);
              }
            });
    int bytes = sizeInBytes(json);
    for (int i = 0; i < sent.size() && (sent.size() - i > MAX_RETAINED || bytes > MAX_BYTES); i++) {
      bytes -= sizeInBytes(entries().get(sent.get(i)));
      remove(sent.get(i));
    }
  }

  private static int sizeInBytes(JsonNode value) {
    return JmapJson.write(value).length;
  }

  /** Removes a submission and records its id as destroyed. */
  void remove(String id) {
    entries().remove(id);
    ArrayNode destroyed = (ArrayNode) json.get("gone");
    destroyed.addObject().put("id", id).put("at", incrementState());
    while (destroyed.size() > MAX_RETAINED) {
      json.put("forgotten", destroyed.remove(0).path("at").asLong());
    }
  }

  private long incrementState() {
    long next = json.path("state").asLong() + 1;
    json.put("state", next);
    return next;
  }

  /**
   * The changes since a state.
   *
   * @param state the client's state after applying them
   * @param hasMore whether more changes follow
   */
  record SubmissionDelta(
      String state,
      boolean hasMore,
      Collection<String> created,
      Collection<String> updated,
      Collection<String> gone) {}

  /** One change, with the state at which it happened and the result list it belongs to. */
  private record Event(long state, String id, List<String> list) {}

  /**
   * The changes since a state, oldest first; empty if the state is invalid or too old.
   *
   * @param maxChanges the maximum number of ids to report
   */
  Optional<SubmissionDelta> changesSince(String state, int maxChanges) {
    long since;
    try {
      since = Long.parseLong(state);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
    if (since > json.path("state").asLong() || since < json.path("forgotten").asLong()) {
      return Optional.empty();
    }
    List<String> created = new ArrayList<>();
    List<String> updated = new ArrayList<>();
    List<String> destroyed = new ArrayList<>();
    List<Event> events = new ArrayList<>();
    for (Map.Entry<String, JsonNode> each : entries().properties()) {
      long first = each.getValue().path("created").asLong();
      long last = each.getValue().path("changed").asLong();
      if (first > since) {
        events.add(new Event(first, each.getKey(), created));
      } else if (last > since) {
        events.add(new Event(last, each.getKey(), updated));
      }
    }
    for (JsonNode each : json.get("gone")) {
      if (each.path("at").asLong() > since) {
        events.add(new Event(each.path("at").asLong(), each.path("id").asText(), destroyed));
      }
    }
    events.sort(Comparator.comparingLong(Event::state));
    boolean hasMore = events.size() > maxChanges;
    List<Event> page = hasMore ? events.subList(0, maxChanges) : events;
    page.forEach(event -> event.list().add(event.id()));
    return Optional.of(
        new SubmissionDelta(
            hasMore ? Long.toString(page.get(maxChanges - 1).state()) : state(),
            hasMore,
            created,
            updated,
            destroyed));
  }
}
