package dev.staffetta.certificate;

import dev.staffetta.sharding.StateChange;
import org.pcollections.TreePMap;

/** A persisted event of the certificate store. */
public sealed interface CertificateStoreChange extends StateChange<CertificateStoreChange.Entries> {
  /**
   * All texts.
   *
   * @param version grows with each change
   */
  record Entries(TreePMap<String, String> byName, long version) {
    /** Without the texts, some of which are keys. */
    @Override
    public String toString() {
      return "Papers[" + byName.keySet() + "]";
    }
  }

  /** A text is there, or another than before. */
  record EntryStored(String name, String text) implements CertificateStoreChange {
    @Override
    public Entries applyTo(Entries papers) {
      return new Entries(papers.byName().plus(name, text), papers.version() + 1);
    }

    /** Without the text. */
    @Override
    public String toString() {
      return "Kept[" + name + "]";
    }
  }

  /** A text is gone. */
  record EntryRemoved(String name) implements CertificateStoreChange {
    @Override
    public Entries applyTo(Entries papers) {
      return new Entries(papers.byName().minus(name), papers.version() + 1);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }
}
