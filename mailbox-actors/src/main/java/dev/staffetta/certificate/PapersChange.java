package dev.staffetta.certificate;

import dev.staffetta.sharding.StateChange;
import org.pcollections.TreePMap;

/** A persisted event of the certificate store. */
public sealed interface PapersChange extends StateChange<PapersChange.Papers> {
  /**
   * All texts.
   *
   * @param version grows with each change
   */
  record Papers(TreePMap<String, String> byName, long version) {
    /** Without the texts, some of which are keys. */
    @Override
    public String toString() {
      return "Papers[" + byName.keySet() + "]";
    }
  }

  /** A text is there, or another than before. */
  record Kept(String name, String text) implements PapersChange {
    @Override
    public Papers applyTo(Papers papers) {
      return new Papers(papers.byName().plus(name, text), papers.version() + 1);
    }

    /** Without the text. */
    @Override
    public String toString() {
      return "Kept[" + name + "]";
    }
  }

  /** A text is gone. */
  record Dropped(String name) implements PapersChange {
    @Override
    public Papers applyTo(Papers papers) {
      return new Papers(papers.byName().minus(name), papers.version() + 1);
    }

    @Override
    public boolean makesRoom() {
      return true;
    }
  }
}
