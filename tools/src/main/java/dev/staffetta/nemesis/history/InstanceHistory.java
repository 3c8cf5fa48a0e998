package dev.staffetta.nemesis.history;

import dev.staffetta.nemesis.history.Operation.FlagChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The history of one message instance. Filled by {@link HistoryIndex}, then unchanged. */
final class InstanceHistory {
  final MessageInstance instance;

  /** The contents it was seen with or made with; more than one is a violation. */
  final Set<String> tokens = new LinkedHashSet<>();

  /** The operation that created the instance, if certain. */
  Optional<Operation> origin = Optional.empty();

  /** The time from which the instance is known to exist, until removed. */
  long knownFrom = TimeSpan.NEVER;

  /** The time from which the instance is known to be gone. */
  long goneFrom = TimeSpan.NEVER;

  /** The attempts that may have removed the instance. */
  final List<Attempt> removals = new ArrayList<>();

  final List<FlagChange> flagChanges = new ArrayList<>();

  InstanceHistory(MessageInstance instance) {
    this.instance = instance;
  }

  void knownFrom(long time) {
    knownFrom = Math.min(knownFrom, time);
  }

  void goneFrom(long time) {
    goneFrom = Math.min(goneFrom, time);
  }

  /** Whether the message may have been removed before the given time. */
  boolean mayBeGoneBefore(long time) {
    return removals.stream().anyMatch(r -> r.span().began() < time);
  }

  String token() {
    return tokens.isEmpty() ? "?" : tokens.iterator().next();
  }
}
