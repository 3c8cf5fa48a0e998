package dev.staffetta.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.staffetta.backup.proto.Position;
import dev.staffetta.store.identity.ClusterLineage;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * The objects in which primaries that {@code staffetta recover} has given a new id announce their
 * timelines. No site mark leads to such a timeline, and it has no shipments before its first
 * backup. Calls block.
 */
public final class RecoveredPrimaries {
  private static final String FOLDER = "recovered";

  private RecoveredPrimaries() {}

  /** Records that a timeline's primary runs. Does nothing unless its cluster was recovered. */
  public static void announce(Repository repository, Timeline timeline, Instant now) {
    if (!ClusterLineage.of(timeline.cluster()).recovery().isEmpty()) {
      repository.write(
          folderOf(timeline) + "/" + timeline.folder(),
          Position.newBuilder()
              .setTerm(timeline.term())
              .setCluster(timeline.cluster())
              .setAsOfMillis(now.toEpochMilli())
              .build());
    }
  }

  /**
   * The timeline in which a primary has written to the destination since a time: that of its latest
   * recovery if it has, or else the given one. Empty if the primary is silent.
   */
  public static Optional<Timeline> activeTimeline(
      Repository repository, Timeline primary, Instant since) {
    return repository.readAll(folderOf(primary), Position.parser()).values().stream()
        .filter(
            announced ->
                !Positions.asOf(announced).isBefore(since)
                    || hasShipped(repository, Timeline.of(announced), since))
        .map(Timeline::of)
        .max(Comparator.comparing(Timeline::cluster).thenComparingLong(Timeline::term))
        .or(() -> Optional.of(primary).filter(known -> hasShipped(repository, known, since)));
  }

  private static boolean hasShipped(Repository repository, Timeline timeline, Instant since) {
    return Shipments.since(repository, timeline.folder(), since).hasNext();
  }

  private static String folderOf(Timeline timeline) {
    String name = ClusterLineage.of(timeline.cluster()).name();
    return FOLDER + "/" + Hashing.sha256().hashString(name, UTF_8).toString().substring(0, 16);
  }
}
