package dev.staffetta.incoming.reports;

import dev.staffetta.journal.SegmentedSnapshot;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.OrderedPMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * The state of a DMARC report ledger: the counts still to be reported, and the reports that our
 * domains have received.
 *
 * @param days what is to be told, oldest first
 * @param claims until when somebody sends a report
 * @param nodes the last count that each node brought
 * @param received oldest first
 */
record Ledger(
    OrderedPMap<DayOfDomain.Key, DayOfDomain> days,
    HashPMap<DayOfDomain.Key, Instant> claims,
    OrderedPMap<String, Long> nodes,
    PVector<ReceivedReport> received)
    implements SegmentedSnapshot {
  static final Ledger NONE =
      new Ledger(
          OrderedPMap.empty(), HashTreePMap.empty(), OrderedPMap.empty(), TreePVector.empty());

  /** Domains that come when it is full are not told. */
  static final int MOST_DAYS = 1_000;

  /** Of all days, of up to a kilobyte each: who forges mail has many domains and addresses. */
  static final int MOST_ROWS = 20_000;

  /** Whoever cannot be reached by then is not told: else he would take others' room for ever. */
  static final int MOST_DAYS_LATE = 3;

  /** Nodes that ran lately; a restarted one has another name. */
  private static final int MOST_NODES = 200;

  static final int MOST_RECEIVED = 400;

  /** A month or two of the reports of one sender about one domain. */
  static final int MAX_RECEIVED_FROM_SENDER = 60;

  static final int MOST_RECEIVED_OF_DOMAIN = 3 * MAX_RECEIVED_FROM_SENDER;

  /** All but the reports. */
  record Root(OrderedPMap<String, Long> nodes, HashPMap<DayOfDomain.Key, Instant> claims)
      implements SegmentedSnapshot.Root {
    @Override
    public Ledger withSegments(List<Object> segments) {
      OrderedPMap<DayOfDomain.Key, DayOfDomain> days = OrderedPMap.empty();
      PVector<ReceivedReport> received = TreePVector.empty();
      for (Object segment : segments) {
        if (segment instanceof DayOfDomain day) {
          days = days.plus(day.key(), day);
        } else {
          received = received.plus((ReceivedReport) segment);
        }
      }
      return new Ledger(days, claims, nodes, received);
    }
  }

  Ledger counted(String node, long number, List<DayOfDomain> counts) {
    List<DayOfDomain.Key> old = old(counts);
    OrderedPMap<DayOfDomain.Key, DayOfDomain> all = days.minusAll(old);
    int rows = all.values().stream().mapToInt(day -> day.rows().size()).sum();
    for (DayOfDomain count : counts) {
      boolean mayGrow = rows < MOST_ROWS;
      DayOfDomain before = all.get(count.key());
      if (before != null || (mayGrow && all.size() < MOST_DAYS)) {
        DayOfDomain after = before == null ? count.bounded() : before.plus(count, mayGrow);
        rows += after.rows().size() - (before == null ? 0 : before.rows().size());
        all = all.plus(count.key(), after);
      }
    }
    OrderedPMap<String, Long> known = nodes.minus(node).plus(node, number);
    return new Ledger(
        all,
        claims.minusAll(old),
        known.size() > MOST_NODES ? known.minus(known.keySet().iterator().next()) : known,
        received);
  }

  private List<DayOfDomain.Key> old(List<DayOfDomain> counts) {
    LocalDate latest =
        counts.stream().map(DayOfDomain::day).max(LocalDate::compareTo).orElse(LocalDate.MIN);
    return days.keySet().stream()
        .filter(key -> key.day().plusDays(MOST_DAYS_LATE).isBefore(latest))
        .toList();
  }

  Ledger claimed(DayOfDomain.Key key, Instant until) {
    return new Ledger(days, claims.plus(key, until), nodes, received);
  }

  Ledger sent(DayOfDomain.Key key) {
    return new Ledger(days.minus(key), claims.minus(key), nodes, received);
  }

  /**
   * Adds a report, or replaces the same one. Anybody may send reports, so room is made at the cost
   * of the sender that has most.
   */
  Ledger received(ReceivedReport report) {
    PVector<ReceivedReport> all =
        TreePVector.from(received.stream().filter(known -> !known.isSame(report)).toList())
            .plus(report);
    List<ReceivedReport> ofDomain =
        all.stream()
            .filter(known -> known.policy().domain().equals(report.policy().domain()))
            .toList();
    List<ReceivedReport> largestShare = largestShare(ofDomain);
    if (largestShare.size() > MAX_RECEIVED_FROM_SENDER
        || ofDomain.size() > MOST_RECEIVED_OF_DOMAIN) {
      all = all.minus(largestShare.get(0));
    } else if (all.size() > MOST_RECEIVED) {
      all = all.minus(largestShare(all).get(0));
    }
    return new Ledger(days, claims, nodes, all);
  }

  /** The reports of the sender that has most of these, oldest first. */
  private static List<ReceivedReport> largestShare(List<ReceivedReport> reports) {
    return ReceivedReport.bySender(reports).stream()
        .max(Comparator.comparingInt(List::size))
        .orElseThrow();
  }

  @Override
  public Root root() {
    return new Root(nodes, claims);
  }

  @Override
  public List<Object> segments() {
    List<Object> segments = new ArrayList<>(days.values());
    segments.addAll(received);
    return segments;
  }
}
