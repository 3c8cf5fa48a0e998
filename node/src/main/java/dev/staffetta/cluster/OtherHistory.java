package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.store.identity.ClusterHistory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles contact between nodes whose histories have diverged: their data belonged to one cluster
 * until one of them continued alone ({@code staffetta recover}). They never join. The older one
 * must start afresh; the newer one need not wait for it. Both log this, because the operator may be
 * looking at either.
 */
final class OtherHistory {
  private static final Logger LOG = LoggerFactory.getLogger(OtherHistory.class);
  private static final Duration BETWEEN_LOG_LINES = Duration.ofMinutes(1);

  private static final int MOST_SENTENCES = 100;

  /** When each sentence was last logged, by {@link System#nanoTime}: nodes ask again and again. */
  private static final Map<String, Long> SAID = new ConcurrentHashMap<>();

  private OtherHistory() {}

  /** The answer to an applicant with such data; empty: its data is of no such history. */
  static Optional<AdmissionAnswer> answer(Applicant self, Applicant applicant) {
    Optional<String> older = older(self, applicant);
    older.ifPresent(OtherHistory::say);
    return older.map(
        why ->
            history(applicant).isOlderThan(history(self))
                ? new AdmissionAnswer.Refused(why, false)
                : new AdmissionAnswer.NotYet(self.node(), self.cluster()));
  }

  /** Notes an answer that came from such a node. */
  static void hear(Applicant self, NodeAddress from, AdmissionAnswer answer) {
    if (answer instanceof AdmissionAnswer.NotYet other && other.cluster().isPresent()) {
      Applicant there =
          new Applicant(
              self.protocol(),
              self.oldestProtocol(),
              self.version(),
              other.cluster(),
              other.node(),
              self.partitions(),
              from);
      older(self, there).ifPresent(OtherHistory::say);
    }
  }

  private static Optional<String> older(Applicant one, Applicant other) {
    if (one.cluster().isEmpty()
        || other.cluster().isEmpty()
        || !history(one).isApartFrom(history(other))) {
      return Optional.empty();
    }
    boolean isOneOlder = history(one).isOlderThan(history(other));
    Applicant older = isOneOlder ? one : other;
    Applicant newer = isOneOlder ? other : one;
    return Optional.of(
        ("%s at %s has old data: its cluster was recovered without it at %s, and %s at %s has what"
                + " came of it. Stop %s, move its data directory away, and start it again: it"
                + " fetches all that the cluster has")
            .formatted(
                older.node(),
                older.address(),
                history(newer).since().map(Object::toString).orElse("a time unknown"),
                newer.node(),
                newer.address(),
                older.node()));
  }

  private static ClusterHistory history(Applicant node) {
    return ClusterHistory.of(node.cluster().orElse(""));
  }

  private static void say(String sentence) {
    long now = System.nanoTime();
    Long last = SAID.get(sentence);
    if (last == null || now - last > BETWEEN_LOG_LINES.toNanos()) {
      if (SAID.size() > MOST_SENTENCES) {
        SAID.clear();
      }
      SAID.put(sentence, now);
      LOG.error("{}", sentence);
    }
  }
}
