package dev.staffetta.dmarc;

import dev.staffetta.dmarc.DmarcRecord.PublicSuffixFlag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The DMARC records found by a DNS tree walk from a domain upwards (RFC 9989 4.10).
 *
 * @param start the domain
 * @param places the lowest first
 * @param isWhole whether DNS answered all that was asked
 */
record DnsTreeWalk(String start, List<DomainRecord> places, boolean isWhole) {
  /** A domain and what it publishes. */
  record DomainRecord(String domain, DmarcRecord record) {}

  /** So many queries a domain, however many labels it has. */
  static final int MAX_QUERIES = 8;

  DnsTreeWalk {
    places = List.copyOf(places);
  }

  /** Where records are looked for, in this order. */
  static List<String> targets(String domain) {
    List<String> labels = Arrays.asList(domain.split("\\.", -1));
    List<String> targets = new ArrayList<>();
    targets.add(domain);
    int first = Math.max(1, labels.size() - MAX_QUERIES + 1);
    for (int from = first; from < labels.size(); from++) {
      targets.add(String.join(".", labels.subList(from, labels.size())));
    }
    return targets;
  }

  DnsTreeWalk with(DomainRecord place) {
    List<DomainRecord> more = new ArrayList<>(places);
    more.add(place);
    return new DnsTreeWalk(start, more, isWhole);
  }

  /** Whether nothing above can matter: who owns the domain is known. */
  boolean isComplete() {
    return !places.isEmpty() && last().record().suffix() != PublicSuffixFlag.UNKNOWN;
  }

  private DomainRecord last() {
    return places.get(places.size() - 1);
  }

  /** The domain that owns the one where the walk started (RFC 9989 4.10.2). */
  String organizationalDomain() {
    if (places.isEmpty()) {
      return start;
    }
    DomainRecord top = last();
    boolean isSuffix = top.record().suffix() == PublicSuffixFlag.YES && !top.domain().equals(start);
    return isSuffix ? below(top.domain()) : top.domain();
  }

  /** One label more than the parent has. */
  private String below(String parent) {
    String rest = start.substring(0, start.length() - parent.length() - 1);
    return rest.substring(rest.lastIndexOf('.') + 1) + "." + parent;
  }

  /** Whose record counts for mail of the start (RFC 9989 4.10.1). */
  Optional<DomainRecord> policy() {
    return at(start)
        .or(() -> at(organizationalDomain()))
        .or(() -> places.isEmpty() ? Optional.empty() : Optional.of(last()));
  }

  private Optional<DomainRecord> at(String domain) {
    return places.stream().filter(place -> place.domain().equals(domain)).findAny();
  }
}
