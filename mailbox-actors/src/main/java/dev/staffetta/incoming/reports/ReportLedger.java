package dev.staffetta.incoming.reports;

import dev.staffetta.incoming.reports.LedgerCommand.Signal;
import dev.staffetta.incoming.reports.LedgerCommand.StoreSaid;
import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.StoredEntity;
import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.Effect;

/**
 * The entity that stores DMARC report data for many domains. The cluster has a few ledgers, each
 * with a share of all domains ({@link Reports}).
 */
final class ReportLedger extends StoredEntity<LedgerCommand, LedgerChange, Ledger, Done> {
  /** Two minutes of a busy cluster; most changes are a few rows. */
  private static final int SNAPSHOT_EVERY = 500;

  private static final Duration IDLE = Duration.ofMinutes(2);

  static Behavior<LedgerCommand> create(String id, Place<LedgerCommand> place) {
    return start(LedgerCommand.class, start -> new ReportLedger(id, start, place));
  }

  private ReportLedger(String id, Start<LedgerCommand> start, Place<LedgerCommand> place) {
    super(
        Reports.TYPE.name() + "|" + id,
        start,
        place,
        new OwnWords<>(StoreSaid::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    start.context().setReceiveTimeout(IDLE, Signal.IDLE);
  }

  @Override
  public Ledger emptyState() {
    return Ledger.NONE;
  }

  @Override
  protected Done circumstances(long lastChange) {
    return Done.getInstance();
  }

  @Override
  protected Effect<LedgerChange, Ledger> onOther(Ledger ledger, LedgerCommand message) {
    if (message == Signal.IDLE && isIdle()) {
      leave();
    }
    return Effect().none();
  }
}
