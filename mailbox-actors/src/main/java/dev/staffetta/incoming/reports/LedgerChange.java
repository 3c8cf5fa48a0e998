package dev.staffetta.incoming.reports;

import dev.staffetta.sharding.StateChange;
import java.time.Instant;
import java.util.List;

/** A persisted event of a DMARC report ledger. */
sealed interface LedgerChange extends StateChange<Ledger> {
  /** A node counted mails. */
  record Counted(String node, long number, List<DayOfDomain> counts) implements LedgerChange {
    public Counted {
      counts = List.copyOf(counts);
    }

    @Override
    public Ledger applyTo(Ledger ledger) {
      return ledger.counted(node, number, counts);
    }
  }

  /** Somebody sends a report until then. */
  record Claimed(DayOfDomain.Key key, Instant until) implements LedgerChange {
    @Override
    public Ledger applyTo(Ledger ledger) {
      return ledger.claimed(key, until);
    }
  }

  /** A report is done with. */
  record Sent(DayOfDomain.Key key) implements LedgerChange {
    @Override
    public Ledger applyTo(Ledger ledger) {
      return ledger.sent(key);
    }

    @Override
    public boolean makesRoom() {
      return true;
    }
  }

  /** A domain of ours was told. */
  record Received(ReceivedReport report) implements LedgerChange {
    @Override
    public Ledger applyTo(Ledger ledger) {
      return ledger.received(report);
    }
  }
}
