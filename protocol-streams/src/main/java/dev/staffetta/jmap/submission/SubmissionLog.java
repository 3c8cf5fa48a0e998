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

  /** Entries that are sent, and ids of those that are gone. */
  private static final int MAX_RETAINED = 200;

  /** Mails that wait at a time. */
  static final int MAX_PENDING = 200;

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

  /** How many wait to be sent. */
  long pendingCount() {
    return all().values().stream().filter(SubmissionLog::isPending).count();
  }

  static boolean isPending(ObjectNode submission) {
    return submission.path("undoStatus").asText().equals("pending");
  }

  /** Adds one, or has another in its place. */
  void put(ObjectNode submission) {
    String id = submission.get("id").asText();
    long now = next();
    ObjectNode entry = JmapJson.object();
    entry.put("created", entries().path(id).path("created").asLong(now)).put("changed", now);
    entry.set("submission", submission);
    entries().set(id, entry);
    forgetOld();
  }

  private void forgetOld() {
    List<String> sent = new ArrayList<>();
    all()
        .forEach(
            (id, submission) -> {
              if (!isPending(submission)) {
                sent.add(id);
              }
            });
    sent.stream().limit(Math.max(0, sent.size() - MAX_RETAINED)).forEach(this::remove);
  }

  /** Takes one out. */
  void remove(String id) {
    entries().remove(id);
    ArrayNode gone = (ArrayNode) json.get("gone");
    gone.addObject().put("id", id).put("at", next());
    while (gone.size() > MAX_RETAINED) {
      json.put("forgotten", gone.remove(0).path("at").asLong());
    }
  }

  private long next() {
    long next = json.path("state").asLong() + 1;
    json.put("state", next);
    return next;
  }

  /**
   * What happened after a state.
   *
   * @param state that a client has with it
   * @param hasMore whether more happened
   */
  record SubmissionDelta(
      String state,
      boolean hasMore,
      Collection<String> created,
      Collection<String> updated,
      Collection<String> gone) {}

  /** One thing that happened, and in which of the lists it is told. */
  private record Event(long at, String id, List<String> list) {}

  /**
   * Empty: nobody knows any more.
   *
   * @param most ids, the oldest changes first
   */
  Optional<SubmissionDelta> changesSince(String state, int most) {
    long then;
    try {
      then = Long.parseLong(state);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
    if (then > json.path("state").asLong() || then < json.path("forgotten").asLong()) {
      return Optional.empty();
    }
    List<String> created = new ArrayList<>();
    List<String> updated = new ArrayList<>();
    List<String> gone = new ArrayList<>();
    List<Event> events = new ArrayList<>();
    for (Map.Entry<String, JsonNode> each : entries().properties()) {
      long first = each.getValue().path("created").asLong();
      long last = each.getValue().path("changed").asLong();
      if (first > then) {
        events.add(new Event(first, each.getKey(), created));
      } else if (last > then) {
        events.add(new Event(last, each.getKey(), updated));
      }
    }
    for (JsonNode each : json.get("gone")) {
      if (each.path("at").asLong() > then) {
        events.add(new Event(each.path("at").asLong(), each.path("id").asText(), gone));
      }
    }
    events.sort(Comparator.comparingLong(Event::at));
    boolean hasMore = events.size() > most;
    List<Event> told = hasMore ? events.subList(0, most) : events;
    told.forEach(event -> event.list().add(event.id()));
    return Optional.of(
        new SubmissionDelta(
            hasMore ? Long.toString(told.get(most - 1).at()) : state(),
            hasMore,
            created,
            updated,
            gone));
  }
}
