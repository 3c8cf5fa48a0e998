package dev.staffetta.dnsbl;

import dev.staffetta.model.RegisteredDomain;
import java.util.List;
import java.util.Optional;

/**
 * A DNS blocklist or allowlist.
 *
 * @param zone below which it answers: {@code bl.example.org}
 * @param weight that an entry adds to what speaks against a mail; negative for a list of good ones
 * @param answers addresses in 127.0.0.0/8, or beginnings of some that end with a dot, of which an
 *     entry must have one to count here; empty: any will do. One zone may be in several lists, each
 *     with answers and a weight of its own.
 * @param testEntry what it always lists, where that is not what RFC 5782 5 says
 */
public record DnsList(
    String zone, Kind kind, int weight, List<String> answers, Optional<String> testEntry) {
  /** What its entries are. */
  public enum Kind {
    ADDRESSES,
    DOMAINS
  }

  public DnsList {
    answers = List.copyOf(answers);
  }

  /** A list all of whose entries count alike. */
  public DnsList(String zone, Kind kind, int weight) {
    this(zone, kind, weight, List.of(), Optional.empty());
  }

  /**
   * The registered domain of the zone: what senders and users are told. The labels before it may
   * hold the operator's access key, as with Spamhaus DQS and Abusix.
   */
  public String provider() {
    return RegisteredDomain.of(zone);
  }

  /** Whether an entry with this address counts. */
  boolean isListing(String answer) {
    return answers.isEmpty()
        || answers.stream()
            .anyMatch(a -> a.endsWith(".") ? answer.startsWith(a) : answer.equals(a));
  }
}
