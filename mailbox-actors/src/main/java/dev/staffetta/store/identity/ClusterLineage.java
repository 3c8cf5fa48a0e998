package dev.staffetta.store.identity;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies the history that a node's data belongs to: a cluster, whose name never changes, since
 * its bootstrap or since a recovery from a single surviving node. Two histories with the same name
 * were once identical and have diverged permanently: what is written in one is not in the other.
 *
 * @param name the cluster's name
 * @param recovery the time of the last recovery in sortable form, with a random suffix; empty if
 *     there was none
 */
public record ClusterLineage(String name, String recovery) {
  private static final Pattern RECOVERED_PATTERN =
      Pattern.compile("(?<name>.*)@(?<recovery>\\d{8}T\\d{6}Z-[0-9a-f]{4}(?:[0-9a-f]{4})?)");

  private static final int EPOCH_DIGITS = 8;

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** Parses the form that nodes exchange and store in their directories. */
  public static ClusterLineage of(String cluster) {
    Matcher recovered = RECOVERED_PATTERN.matcher(cluster);
    return recovered.matches()
        ? new ClusterLineage(recovered.group("name"), recovered.group("recovery"))
        : new ClusterLineage(cluster, "");
  }

  /**
   * Returns a new lineage that begins now, and sorts after this one even if the clock is behind.
   */
  public ClusterLineage recovered(Instant now) {
    Instant time =
        since().map(last -> last.plusSeconds(1)).filter(next -> next.isAfter(now)).orElse(now);
    int randomSuffix = ThreadLocalRandom.current().nextInt();
    return new ClusterLineage(name, "%s-%08x".formatted(TIME_FORMAT.format(time), randomSuffix));
  }

  /**
   * When the history was last rolled back, in seconds since 1970, or 0 if never. Identifiers that
   * clients saw before must not be issued again (docs/decisions/0088).
   *
   * <p>A recovery by release 6960ab24, which wrote four random digits instead of eight, counts as
   * none, because clients have seen the old numbering ever since.
   */
  public long epoch() {
    boolean hasEpoch = recovery.length() - recovery.indexOf('-') - 1 == EPOCH_DIGITS;
    return hasEpoch ? since().orElseThrow().getEpochSecond() : 0;
  }

  /**
   * Whether a configured cluster name matches this lineage. The setting may be empty, or omit the
   * recovery.
   */
  public boolean matchesSetting(String setting) {
    return setting.isEmpty() || setting.equals(name) || setting.equals(toString());
  }

  /** Whether both lineages belong to the same cluster but were separated by a recovery. */
  public boolean hasDivergedFrom(ClusterLineage other) {
    return name.equals(other.name) && !equals(other);
  }

  /** Whether the lineages have diverged, and the other one began later. */
  public boolean isOlderThan(ClusterLineage other) {
    return hasDivergedFrom(other) && recovery.compareTo(other.recovery) < 0;
  }

  /** The time of the last recovery; empty if there was none. */
  public Optional<Instant> since() {
    return recovery.isEmpty()
        ? Optional.empty()
        : Optional.of(
            TIME_FORMAT.parse(recovery.substring(0, recovery.indexOf('-')), Instant::from));
  }

  /** The stored form, which {@link #of} parses. */
  @Override
  public String toString() {
    return recovery.isEmpty() ? name : name + "@" + recovery;
  }
}
