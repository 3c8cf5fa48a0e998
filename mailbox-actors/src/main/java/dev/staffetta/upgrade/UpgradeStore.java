package dev.staffetta.upgrade;

import static dev.staffetta.store.table.SingleRow.KEY;
import static dev.staffetta.upgrade.UpgradeTables.LEVEL;
import static dev.staffetta.upgrade.UpgradeTables.UPGRADES;

import dev.staffetta.async.Stages;
import dev.staffetta.sharding.Feature;
import dev.staffetta.store.Store;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.SingleRow;
import dev.staffetta.store.table.Tables;
import dev.staffetta.upgrade.proto.UpgradeProto.UpgradeState;
import java.util.concurrent.CompletionStage;

/** The upgrade to this release. A write fails if anything has changed since the read. */
record UpgradeStore(Tables tables) {
  /** The rows of one read. */
  record Snapshot(Row<SingleRow, Integer> level, Row<Integer, UpgradeState> upgrade) {
    boolean isFinalized() {
      return level.value().orElse(0) >= Feature.highestLevel();
    }

    UpgradeState state() {
      return upgrade.value().orElse(UpgradeState.getDefaultInstance());
    }
  }

  UpgradeStore(Store store) {
    this(new Tables(store));
  }

  CompletionStage<Snapshot> read() {
    int target = Feature.highestLevel();
    return tables
        .readTogether(LEVEL.at(KEY), UPGRADES.at(target))
        .thenApply(rows -> new Snapshot(rows.get(LEVEL, KEY), rows.get(UPGRADES, target)));
  }

  CompletionStage<Void> write(Snapshot read, UpgradeState next) {
    return next.equals(read.state())
        ? Stages.done()
        : tables.transaction().require(read.level).replace(read.upgrade, next).commit();
  }

  /** Ends the upgrade. */
  CompletionStage<Void> raiseLevel(Snapshot read) {
    return tables
        .transaction()
        .replace(read.level, Feature.highestLevel())
        .delete(read.upgrade)
        .commit();
  }
}
