package dev.staffetta.spam.learning;

import com.google.common.primitives.ImmutableLongArray;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a pool's reports say about identities and campaigns. Immutable.
 *
 * @param bad the keys of identities that were reported, and have next to no other mail; ascending
 * @param good the keys of those that users vouch for, and that have next to no spam; ascending
 * @param campaigns a copy of each campaign
 */
record Reputations(ImmutableLongArray bad, ImmutableLongArray good, List<Fingerprint> campaigns) {
  static final Reputations NONE =
      new Reputations(ImmutableLongArray.of(), ImmutableLongArray.of(), List.of());

  /** One report may be a slip, or concern only that message. */
  private static final int MIN_SPAM_REPORTS = 2;

  /** An identity has a reputation if this many of its samples agree for each that does not. */
  private static final int MIN_RATIO = 9;

  /** The samples and reporters of one identity or campaign. */
  private static final class Tally {
    final Set<Long> accusers = new HashSet<>();
    final Set<Long> defenders = new HashSet<>();
    int spamReports;
    int spam;
    int ham;

    void add(SpamSample sample, int side) {
      spam += side > 0 ? 1 : 0;
      ham += side < 0 ? 1 : 0;
      if (sample.label() == SampleLabel.REPORTED_SPAM) {
        accusers.add(sample.source());
        spamReports++;
      } else if (sample.label() == SampleLabel.REPORTED_HAM) {
        defenders.add(sample.source());
      }
    }

    boolean isAccused(int quorum) {
      return spamReports >= MIN_SPAM_REPORTS
          && isQuorum(accusers, quorum)
          && accusers.size() >= 2 * defenders.size();
    }

    static boolean isQuorum(Set<Long> sources, int quorum) {
      return sources.size() >= quorum || sources.contains(SpamSample.OPERATOR);
    }
  }

  /**
   * Finds the reputations.
   *
   * @param samples those of trusted sources
   * @param sides for each sample, what it is taken for: 1 for spam, -1 for ham, 0 if in doubt
   */
  static Reputations of(List<SpamSample> samples, int[] sides, int quorum) {
    Map<Long, Tally> tallies = new TreeMap<>();
    samples.stream()
        .filter(sample -> sample.label().isReport())
        .forEach(
            sample -> sample.identities().forEach(key -> tallies.putIfAbsent(key, new Tally())));
    for (int i = 0; i < sides.length; i++) {
      for (long key : samples.get(i).identities().toArray()) {
        if (tallies.containsKey(key)) {
          tallies.get(key).add(samples.get(i), sides[i]);
        }
      }
    }
    return new Reputations(
        keys(tallies, tally -> tally.isAccused(quorum) && tally.spam >= MIN_RATIO * tally.ham),
        keys(
            tallies,
            tally ->
                Tally.isQuorum(tally.defenders, quorum) && tally.ham >= MIN_RATIO * tally.spam),
        campaigns(samples, quorum));
  }

  /** One fingerprint of each text that a quorum has reported. */
  static List<Fingerprint> campaigns(List<SpamSample> samples, int quorum) {
    List<SpamSample> reports =
        samples.stream()
            .filter(sample -> sample.label().isReport() && sample.fingerprint().isPresent())
            .toList();
    List<Fingerprint> campaigns = new ArrayList<>();
    for (SpamSample report : reports) {
      Fingerprint text = report.fingerprint().orElseThrow();
      if (report.label().isSpam() && campaigns.stream().noneMatch(text::matches)) {
        Tally tally = new Tally();
        reports.stream()
            .filter(other -> other.fingerprint().orElseThrow().matches(text))
            .forEach(other -> tally.add(other, 0));
        if (tally.isAccused(quorum)) {
          campaigns.add(text);
        }
      }
    }
    return campaigns;
  }

  boolean isBad(long identity) {
    return contains(bad, identity);
  }

  boolean isGood(long identity) {
    return contains(good, identity);
  }

  boolean isCampaign(Optional<Fingerprint> text) {
    return text.isPresent() && campaigns.stream().anyMatch(text.get()::matches);
  }

  private static ImmutableLongArray keys(Map<Long, Tally> tallies, Predicate<Tally> isWanted) {
    return ImmutableLongArray.copyOf(
        tallies.entrySet().stream()
            .filter(entry -> isWanted.test(entry.getValue()))
            .mapToLong(Map.Entry::getKey));
  }

  private static boolean contains(ImmutableLongArray sorted, long key) {
    return Collections.binarySearch(sorted.asList(), key) >= 0;
  }
}
