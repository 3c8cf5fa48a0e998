package dev.staffetta.ports;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The DNS queries that checks of inbound mail need. CNAME records are followed; answers are limited
 * in number and length. The returned stages never fail: {@link Answer.Failed} means that no server
 * answered.
 *
 * <p>A query name is dot-separated labels without escapes: a label may contain any other ASCII
 * character, as SPF macros produce them.
 */
public interface DnsResolver {
  /**
   * Of a name, texts of TXT records: the strings of each joined without a space, a char an octet.
   */
  CompletionStage<Answer<String>> txtRecords(String name);

  /** Of a name, its IPv4 addresses (A). */
  CompletionStage<Answer<InetAddress>> ipv4(String name);

  /** Of a name, its IPv6 addresses (AAAA). */
  CompletionStage<Answer<InetAddress>> ipv6(String name);

  /** Of a domain, the hosts that take its mail (MX), most preferred first. */
  CompletionStage<Answer<String>> mxHosts(String domain);

  /** Of an address, its names (PTR). */
  CompletionStage<Answer<String>> ptrNames(InetAddress address);

  /** What was answered. Names in it end without a dot. */
  sealed interface Answer<T> {
    /** There are such records: at least one. */
    record Found<T>(List<T> records) implements Answer<T> {
      public Found {
        records = List.copyOf(records);
      }
    }

    /**
     * There are none.
     *
     * @param isNoSuchName of no type either (NXDOMAIN)
     */
    record NoRecords<T>(boolean isNoSuchName) implements Answer<T> {}

    /** Nobody can say now: no server answers, or none of use. */
    record Failed<T>(String why) implements Answer<T> {}

    /** The records, none where there are none; empty: nobody can say. */
    default Optional<List<T>> known() {
      return this instanceof Failed ? Optional.empty() : Optional.of(orNone());
    }

    /** The records, none where there are none or nobody can say. */
    default List<T> orNone() {
      return this instanceof Found<T> found ? found.records() : List.of();
    }
  }
}
