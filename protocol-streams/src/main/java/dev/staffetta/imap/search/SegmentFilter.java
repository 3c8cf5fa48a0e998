package dev.staffetta.imap.search;

import dev.staffetta.imap.RecentMessages;
import dev.staffetta.model.SegmentSummary;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.model.UidSet;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.function.Function;

/**
 * Decides a search for a whole segment by its summary: YES if all of its messages match, and NO if
 * none does. A summary's counts may be upper bounds, so only zeros, absent flags and ranges count.
 */
final class SegmentFilter {
  private final SearchRequest request;
  private final CompositeSearchTerm<SegmentSummary> term;

  SegmentFilter(SearchRequest request) {
    this.request = request;
    this.term = new CompositeSearchTerm<>(request.key(), this::compile);
  }

  MatchOutcome evaluate(SegmentSummary segment) {
    return term.evaluate(segment);
  }

  private Function<SegmentSummary, MatchOutcome> compile(SearchKey key) {
    if (key instanceof SearchKey.Flag flag) {
      return segment ->
          outcome(
              flag.bit() == SystemFlags.SEEN && segment.unseen() == 0,
              (segment.anyFlags() & flag.bit()) == 0);
    }
    if (key instanceof SearchKey.Keyword) {
      return segment -> outcome(false, segment.keywordBytes() == 0);
    }
    if (key instanceof SearchKey.Modseq modseq) {
      return segment -> outcome(modseq.atLeast() <= 1, segment.highestModseq() < modseq.atLeast());
    }
    if (key instanceof SearchKey.Numbers numbers) {
      return among(request.uidsOf(numbers));
    }
    if (key instanceof SearchKey.Uids uids) {
      return among(uids.uids().uids(request.table()));
    }
    if (key instanceof SearchKey.Saved) {
      return among(request.saved());
    }
    if (key instanceof SearchKey.Recent) {
      RecentMessages recent = request.recent();
      return among(UidSet.ALL.within(recent.from(), Long.MAX_VALUE).minus(recent.elsewhere()));
    }
    if (key instanceof SearchKey.InternalDate date) {
      Instant start = date.day().atStartOfDay().toInstant(ZoneOffset.UTC);
      return switch (date.when()) {
        case BEFORE -> receivedBetween(Instant.MIN, start.minusSeconds(1));
        case ON -> receivedBetween(start, start.plus(Duration.ofDays(1)).minusSeconds(1));
        case SINCE -> receivedBetween(start, Instant.MAX);
      };
    }
    if (key instanceof SearchKey.Age age) {
      Instant cutoff = request.now().minusSeconds(age.seconds());
      return age.isOlder()
          ? receivedBetween(Instant.MIN, cutoff)
          : receivedBetween(cutoff, Instant.MAX);
    }
    return segment -> outcome(key instanceof SearchKey.All, false);
  }

  private static Function<SegmentSummary, MatchOutcome> among(UidSet uids) {
    return segment -> {
      long first = segment.uids().first();
      long last = segment.uids().last();
      return uids.intersects(first, last)
          ? outcome(uids.within(first, last).size() == last - first + 1, false)
          : MatchOutcome.NO;
    };
  }

  /** Both ends are inclusive. */
  private static Function<SegmentSummary, MatchOutcome> receivedBetween(
      Instant first, Instant last) {
    return segment -> {
      Instant earliest = Instant.ofEpochSecond(segment.earliestDate());
      Instant latest = Instant.ofEpochSecond(segment.latestDate());
      return outcome(
          !earliest.isBefore(first) && !latest.isAfter(last),
          latest.isBefore(first) || earliest.isAfter(last));
    };
  }

  private static MatchOutcome outcome(boolean allMatch, boolean noneMatches) {
    return allMatch || noneMatches ? MatchOutcome.of(!noneMatches) : MatchOutcome.UNKNOWN;
  }
}
