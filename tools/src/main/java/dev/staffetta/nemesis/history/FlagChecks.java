package dev.staffetta.nemesis.history;

import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Operation.FlagChange;
import dev.staffetta.nemesis.history.Operation.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks each flag as a register: a read shows the last write. Concurrent writes may apply in any
 * order, and one with an unknown outcome at any time. A copy inherits its source's flags.
 */
final class FlagChecks {
  /** The flags that clients set and clear, and no server does by itself. */
  static final Set<String> FLAGS = Set.of("\\Flagged", "\\Answered", "\\Draft", "nemesis");

  /** Where UIDs name several contents, a message can seem to be its own ancestor. */
  private static final int MAX_ANCESTORS = 100;

  private final HistoryIndex index;
  private final List<Violation> violations = new ArrayList<>();

  private FlagChecks(HistoryIndex index) {
    this.index = index;
  }

  static List<Violation> check(HistoryIndex index) {
    FlagChecks checks = new FlagChecks(index);
    index.reads().forEach(checks::check);
    return checks.violations;
  }

  private void check(FolderRead read) {
    for (FolderRead.Sighting sighting : read.messages()) {
      InstanceHistory life = index.lifeOf(new MessageInstance(read.folder(), sighting.uid()));
      for (String flag : FLAGS) {
        boolean isSet = sighting.flags().contains(flag);
        if (!isExplained(life, flag, isSet, read.span(), 0)) {
          violations.add(
              new Violation(
                  "no flag is lost",
                  life.instance
                      + " ("
                      + life.token()
                      + ") is "
                      + (isSet ? "" : "not ")
                      + flag
                      + " in "
                      + read,
                  about(life)));
        }
      }
    }
  }

  private List<Operation> about(InstanceHistory life) {
    List<Operation> about = new ArrayList<>();
    life.origin.ifPresent(about::add);
    about.addAll(life.flagChanges);
    return about;
  }

  /** Whether the history allows a read in this span to see this value. */
  private boolean isExplained(
      InstanceHistory life, String flag, boolean isSet, TimeSpan read, int ancestors) {
    long lastOpposite = lastOpposite(life, flag, isSet, read.began());
    for (FlagChange change : life.flagChanges) {
      if (change.flag().equals(flag)
          && change.sets() == isSet
          && change.attempt().span().began() < read.ended()
          && change.attempt().effectiveAt() >= lastOpposite) {
        return true;
      }
    }
    return lastOpposite == Long.MIN_VALUE && mayBegin(life.origin, flag, isSet, ancestors);
  }

  /** The start of the last acknowledged write of the opposite value that ended before the read. */
  private static long lastOpposite(
      InstanceHistory life, String flag, boolean isSet, long readBegan) {
    long last = Long.MIN_VALUE;
    for (FlagChange change : life.flagChanges) {
      Attempt attempt = change.attempt();
      if (change.flag().equals(flag)
          && change.sets() != isSet
          && attempt.effectiveAt() < readBegan) {
        last = Math.max(last, attempt.span().began());
      }
    }
    return last;
  }

  /** Whether the instance may have been created with this flag value. */
  private boolean mayBegin(Optional<Operation> origin, String flag, boolean isSet, int ancestors) {
    if (origin.isEmpty() || ancestors == MAX_ANCESTORS) {
      return true;
    }
    if (origin.get() instanceof Delivery delivery) {
      return delivery.flags().contains(flag) == isSet;
    }
    if (origin.get() instanceof Transfer transfer) {
      TimeSpan when =
          new TimeSpan(transfer.attempt().span().began(), transfer.attempt().effectiveAt());
      return isExplained(index.lifeOf(transfer.source()), flag, isSet, when, ancestors + 1);
    }
    return true;
  }
}
