package dev.staffetta.nemesis.history;

import java.util.List;
import java.util.Locale;

/**
 * Checks that a sick node is no worse than a dead one: in a given span of its fault, every
 * operation on the other nodes succeeds. {@link HistoryChecker} accepts any temporary error.
 */
public final class AvailabilityChecker {
  static final String PROMISE = "healthy nodes stay in service";
  private static final int MAX_SHOWN = 5;

  private AvailabilityChecker() {}

  /**
   * Judges the operations that began in the span.
   *
   * @param maxNanos the longest that one may take
   */
  public static List<Violation> check(
      History history, String sickNode, TimeSpan span, long maxNanos) {
    List<Operation> judged = onOtherNodes(history, sickNode, span);
    if (judged.isEmpty()) {
      return List.of(new Violation(PROMISE, "no operation began from " + span, List.of()));
    }
    List<Operation> failed =
        judged.stream()
            .filter(operation -> !operation.attempt().isDone() || nanos(operation) > maxNanos)
            .filter(operation -> nanos(operation) > maxNanos || !hasLostRace(history, operation))
            .toList();
    return failed.isEmpty()
        ? List.of()
        : List.of(
            new Violation(
                PROMISE,
                String.format(
                    Locale.ROOT,
                    "%d of %d operations failed or took over %.0f s while %s was sick",
                    failed.size(),
                    judged.size(),
                    maxNanos / 1e9,
                    sickNode),
                failed.stream().limit(MAX_SHOWN).toList()));
  }

  /** The 99th percentile of the latency of the same operations; 0 if there were none. */
  public static double p99Millis(History history, String sickNode, TimeSpan span) {
    long[] sorted =
        onOtherNodes(history, sickNode, span).stream()
            .mapToLong(AvailabilityChecker::nanos)
            .sorted()
            .toArray();
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) * 99 / 100] / 1e6;
  }

  /** The latency of the slowest of them. */
  public static double maxMillis(History history, String sickNode, TimeSpan span) {
    return onOtherNodes(history, sickNode, span).stream()
            .mapToLong(AvailabilityChecker::nanos)
            .max()
            .orElse(0)
        / 1e6;
  }

  /** The number of sessions lost outside any grace period, not counting refused connections. */
  public static long endedSessions(History history) {
    return history.complaints().stream()
        .map(ClientAnomaly::what)
        .filter(what -> what.startsWith("the session ended") && !what.contains("ConnectException"))
        .count();
  }

  /** Whether a copy or move found no message, because another client had just taken it away. */
  private static boolean hasLostRace(History history, Operation operation) {
    return operation instanceof Operation.Transfer late
        && late.attempt().outcome() == Outcome.REFUSED
        && history.operations().stream()
            .filter(other -> other.attempt().isDone())
            .filter(other -> other.attempt().span().began() < late.attempt().span().ended())
            .anyMatch(other -> removes(other, late.source()));
  }

  private static boolean removes(Operation operation, MessageInstance message) {
    return operation instanceof Operation.Transfer move
        ? move.moves() && move.source().equals(message)
        : operation instanceof Operation.Removal removal && removal.instance().equals(message);
  }

  private static List<Operation> onOtherNodes(History history, String sickNode, TimeSpan span) {
    return history.operations().stream()
        .filter(operation -> !operation.attempt().node().equals(sickNode))
        .filter(
            operation ->
                operation.attempt().span().began() >= span.began()
                    && operation.attempt().span().began() < span.ended())
        .toList();
  }

  private static long nanos(Operation operation) {
    return operation.attempt().span().ended() - operation.attempt().span().began();
  }
}
