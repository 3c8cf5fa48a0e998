package dev.staffetta.domain;

import dev.staffetta.domain.DomainNamesChange.Names;
import dev.staffetta.sharding.StateChange;
import org.pcollections.TreePMap;

/** A persisted event of the list of all domains. */
public sealed interface DomainNamesChange extends StateChange<Names> {
  /** All names. */
  record Names(TreePMap<String, Boolean> byName) {}

  record Added(String name) implements DomainNamesChange {
    @Override
    public Names applyTo(Names names) {
      return new Names(names.byName().plus(name, true));
    }
  }

  record Removed(String name) implements DomainNamesChange {
    @Override
    public Names applyTo(Names names) {
      return new Names(names.byName().minus(name));
    }

    @Override
    public boolean makesRoom() {
      return true;
    }
  }
}
