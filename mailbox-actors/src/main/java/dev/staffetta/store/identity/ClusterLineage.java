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
 * @param name of the cluster
 * @param recovery when one node went on alone, in digits that sort by time; empty: never
 */
public record ClusterLineage(String name, String recovery) {
  private static final Pattern RECOVERED =
      Pattern.compile("(?<name>.*)@(?<recovery>\\d{8}T\\d{6}Z-[0-9a-f]{4}(?:[0-9a-f]{4})?)");

  private static final int EPOCH_DIGITS = 8;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** As nodes tell each other, and as their directories say. */
  public static ClusterLineage of(String cluster) {
    Matcher recovered = RECOVERED.matcher(cluster);
    return recovered.matches()
        ? new ClusterLineage(recovered.group("name"), recovered.group("recovery"))
        : new ClusterLineage(cluster, "");
  }

  /** The history that begins now; later than this one, whatever the clock says. */
  public ClusterLineage recovered(Instant now) {
    Instant time =
        since().map(last -> last.plusSeconds(1)).filter(next -> next.isAfter(now)).orElse(now);
    int distinction = ThreadLocalRandom.current().nextInt();
    return new ClusterLineage(name, "%s-%08x".formatted(TIME.format(time), distinction));
  }

  /**
   * When the history was last rolled back, in seconds since 1970; 0: never. What clients were told
   * before must not be given out again (docs/decisions/0088).
   *
   * <p>A recovery by release 6960ab24, which wrote four random digits and not eight, counts as
   * none: clients have been told everything since in the old numbering.
   */
  public long epoch() {
    boolean hasEpoch = recovery.length() - recovery.indexOf('-') - 1 == EPOCH_DIGITS;
    return hasEpoch ? since().orElseThrow().getEpochSecond() : 0;
  }

  /** Whether a setting means this one: it may name the cluster alone. */
  public boolean matchesSetting(String setting) {
    return setting.isEmpty() || setting.equals(name) || setting.equals(toString());
  }

  /** Whether they were one until a node went on alone. */
  public boolean hasDivergedFrom(ClusterLineage other) {
    return name.equals(other.name) && !equals(other);
  }

  /** Whether the other one began later, of two that are apart. */
  public boolean isOlderThan(ClusterLineage other) {
    return hasDivergedFrom(other) && recovery.compareTo(other.recovery) < 0;
  }

  /** Since when it is apart from others; empty: since ever. */
  public Optional<Instant> since() {
    return recovery.isEmpty()
        ? Optional.empty()
        : Optional.of(TIME.parse(recovery.substring(0, recovery.indexOf('-')), Instant::from));
  }

  /** As it is written. */
  @Override
  public String toString() {
    return recovery.isEmpty() ? name : name + "@" + recovery;
  }
}
