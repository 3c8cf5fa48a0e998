package dev.staffetta.dmarc;

import dev.staffetta.dmarc.DmarcRecord.Suffix;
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
record TreeWalk(String start, List<Place> places, boolean isWhole) {
  /** A domain and what it publishes. */
  record Place(String domain, DmarcRecord record) {}

  /** So many queries a domain, however many labels it has. */
  static final int MOST_QUERIES = 8;

  TreeWalk {
    places = List.copyOf(places);
  }

  /** Where records are looked for, in this order. */
  static List<String> targets(String domain) {
    List<String> labels = Arrays.asList(domain.split("\\.", -1));
    List<String> targets = new ArrayList<>();
    targets.add(domain);
    int first = Math.max(1, labels.size() - MOST_QUERIES + 1);
    for (int from = first; from < labels.size(); from++) {
      targets.add(String.join(".", labels.subList(from, labels.size())));
    }
    return targets;
  }

  TreeWalk with(Place place) {
    List<Place> more = new ArrayList<>(places);
    more.add(place);
    return new TreeWalk(start, more, isWhole);
  }

  /** Whether nothing above can matter: who owns the domain is known. */
  boolean isOver() {
    return !places.isEmpty() && last().record().suffix() != Suffix.UNKNOWN;
  }

  private Place last() {
    return places.get(places.size() - 1);
  }

  /** The domain that owns the one where the walk started (RFC 9989 4.10.2). */
  String organization() {
    if (places.isEmpty()) {
      return start;
    }
    Place top = last();
    boolean isSuffix = top.record().suffix() == Suffix.YES && !top.domain().equals(start);
    return isSuffix ? below(top.domain()) : top.domain();
  }

  /** One label more than the parent has. */
  private String below(String parent) {
    String rest = start.substring(0, start.length() - parent.length() - 1);
    return rest.substring(rest.lastIndexOf('.') + 1) + "." + parent;
  }

  /** Whose record counts for mail of the start (RFC 9989 4.10.1). */
  Optional<Place> policy() {
    return at(start)
        .or(() -> at(organization()))
        .or(() -> places.isEmpty() ? Optional.empty() : Optional.of(last()));
  }

  private Optional<Place> at(String domain) {
    return places.stream().filter(place -> place.domain().equals(domain)).findAny();
  }
}
