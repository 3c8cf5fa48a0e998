package dev.staffetta.incoming.reports;

import dev.staffetta.incoming.reports.LedgerChange.Claimed;
import dev.staffetta.incoming.reports.LedgerChange.Counted;
import dev.staffetta.incoming.reports.LedgerChange.Received;
import dev.staffetta.incoming.reports.LedgerChange.Sent;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.StateQuestion;
import dev.staffetta.sharding.StoredEntity;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToIntFunction;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for a DMARC report ledger. */
sealed interface LedgerCommand extends EntityMessage {
  /** About what a report of some hundred rows takes. */
  int WEIGHT_OF_ROW = 150;

  /** A command that may change it. */
  sealed interface Change<R> extends LedgerCommand, DecidedCommand<Ledger, LedgerChange, Done, R> {}

  /**
   * A node counted mails.
   *
   * @param node names it while it runs
   * @param number ascends with each count of the node: what is repeated counts once
   */
  record Count(String node, long number, List<DayOfDomain> counts, ActorRef<Answer<Done>> replyTo)
      implements Change<Done> {
    public Count {
      counts = List.copyOf(counts);
    }

    @Override
    public Decision<LedgerChange, Done> decide(Ledger ledger, Done nothingElse) {
      return Decision.answer(
          Done.getInstance(),
          ledger.nodes().getOrDefault(node, -1L) >= number
              ? List.of()
              : List.of(new Counted(node, number, counts)));
    }

    @Override
    public int weightInBytes() {
      return 200 + counts.stream().mapToInt(day -> 200 + WEIGHT_OF_ROW * day.rows().size()).sum();
    }
  }

  /** A report that is due, for who asks to send it; nobody else gets it for a while. */
  record ClaimDue(Instant now, ActorRef<Answer<Due>> replyTo) implements Change<Due> {
    /** Whoever claimed it is dead by then, or has sent it. */
    private static final Duration CLAIM = Duration.ofMinutes(10);

    @Override
    public Decision<LedgerChange, Due> decide(Ledger ledger, Done nothingElse) {
      LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
      return ledger.days().values().stream()
          .filter(day -> day.day().isBefore(today))
          .filter(day -> !ledger.claims().getOrDefault(day.key(), Instant.EPOCH).isAfter(now))
          .findFirst()
          .map(
              day ->
                  Decision.<LedgerChange, Due>answer(
                      new Due(Optional.of(day)), List.of(new Claimed(day.key(), now.plus(CLAIM)))))
          .orElseGet(() -> Decision.answer(new Due(Optional.empty())));
    }
  }

  /**
   * A report to be sent.
   *
   * @param report empty: none is due
   */
  record Due(Optional<DayOfDomain> report) implements EntityMessage {}

  /** A report is done with: sent, or nobody wants it. */
  record Finish(LocalDate day, String domain, ActorRef<Answer<Done>> replyTo)
      implements Change<Done> {
    @Override
    public Decision<LedgerChange, Done> decide(Ledger ledger, Done nothingElse) {
      DayOfDomain.Key key = new DayOfDomain.Key(day, domain);
      return Decision.answer(
          Done.getInstance(), ledger.days().containsKey(key) ? List.of(new Sent(key)) : List.of());
    }
  }

  /** A domain of ours was told. */
  record Receive(ReceivedReport report, ActorRef<Answer<Done>> replyTo) implements Change<Done> {
    @Override
    public Decision<LedgerChange, Done> decide(Ledger ledger, Done nothingElse) {
      return Decision.answer(Done.getInstance(), List.of(new Received(report)));
    }

    @Override
    public int weightInBytes() {
      return 500 + WEIGHT_OF_ROW * report.rows().size();
    }
  }

  /** What a domain of ours was told, the latest first. */
  record ListReceived(String domain, ActorRef<Answer<Reports>> replyTo)
      implements LedgerCommand, StateQuestion<Ledger, Done, Reports> {
    /** What one message between nodes has room for; a month by the usual senders is less. */
    private static final int MOST_BYTES = 700 * 1024;

    @Override
    public Reports answer(Ledger ledger, Done nothingElse) {
      List<ReceivedReport> latest =
          new ArrayList<>(
              ledger.received().stream()
                  .filter(report -> report.policy().domain().equals(domain))
                  .toList());
      latest.sort(Comparator.comparing(ReceivedReport::end).reversed());
      Map<ReceivedReport, Integer> sizes = new IdentityHashMap<>();
      latest.forEach(
          report -> sizes.put(report, ReportEncoding.report(report).getSerializedSize()));
      ToIntFunction<List<ReceivedReport>> bytes = some -> some.stream().mapToInt(sizes::get).sum();
      Collection<List<ReceivedReport>> shares = ReceivedReport.bySender(latest);
      // What does not fit is taken from the sender whose reports are largest together.
      while (bytes.applyAsInt(latest) > MOST_BYTES) {
        List<ReceivedReport> largest = Collections.max(shares, Comparator.comparingInt(bytes));
        latest.remove(largest.remove(largest.size() - 1));
      }
      return new Reports(latest);
    }
  }

  /** Reports that came in. */
  record Reports(List<ReceivedReport> reports) implements EntityMessage {
    public Reports {
      reports = List.copyOf(reports);
    }
  }

  /** What the store has of it. */
  record StoreSaid(OptionalLong sequenceNumber) implements LedgerCommand, StoredEntity.StoreWord {}

  /** To itself. */
  enum Signal implements LedgerCommand, ToItself {
    /** Write what has been gathered. */
    FLUSH,
    /** Nobody has asked for a while. */
    IDLE,
    /** Leave. */
    STOP
  }
}
