package dev.staffetta.dnsbl;

import java.util.List;
import java.util.Optional;

/**
 * The DNS list entries found for a message.
 *
 * @param entries of it, in the order of the settings
 */
public record DnsListResult(List<Entry> entries) {
  /**
   * A client or a domain that is on a list.
   *
   * @param listed the address or the domain
   * @param answer what its entry looks like: an address in 127.0.0.0/8
   * @param reason untrusted text, in printable ASCII, of one line
   */
  public record Entry(DnsList list, String listed, String answer, Optional<String> reason) {}

  public DnsListResult {
    entries = List.copyOf(entries);
  }

  /** The weights of all lists that have anything of it, each once. */
  public int weight() {
    return entries.stream().map(Entry::list).distinct().mapToInt(DnsList::weight).sum();
  }
}
