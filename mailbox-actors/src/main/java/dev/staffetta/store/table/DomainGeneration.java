package dev.staffetta.store.table;

import dev.staffetta.store.keys.KeyFamily;

/**
 * One owner's use of a domain's name. The number changes atomically with the domain's removal, so
 * the next owner of the name finds none of the rows under it, even before they are erased.
 *
 * @param number how often the name had been removed before
 */
public record DomainGeneration(String domain, long number) {
  /** The current number of each domain; a removal adds to it. */
  public static final Table<String, Long> CURRENT =
      Table.of("domain generations", KeyFamily.DOMAIN_HISTORY, KeyCodec.text(), ValueCodec.COUNTER);

  public DomainKey key(String name) {
    return new DomainKey(this, name);
  }
}
