package dev.staffetta.dmarc;

import dev.staffetta.config.DomainName;
import dev.staffetta.ports.DnsResolver;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Resolves the mail addresses to which a domain's aggregate reports are sent. A destination in
 * another domain must be authorized by that domain (RFC 9990 4); otherwise anyone could have third
 * parties flooded with reports.
 */
public final class ReportDestinationResolver {
  private final DnsResolver names;

  public ReportDestinationResolver(DnsResolver names) {
    this.names = names;
  }

  /** The addresses that want reports on a policy; none where DNS does not tell. */
  public CompletionStage<List<String>> resolve(DmarcResult.PublishedRecord published) {
    return resolve(published.domain(), published.record().reportUris());
  }

  /**
   * The same where the record was read before.
   *
   * @param domain where it stands
   * @param uris that it names
   */
  public CompletionStage<List<String>> resolve(String domain, List<String> uris) {
    DmarcRecordResolver records = new DmarcRecordResolver(names::txtRecords);
    CompletionStage<List<String>> all = CompletableFuture.completedStage(List.of());
    for (String uri : uris) {
      Optional<String> address = address(uri);
      if (address.isPresent()) {
        all =
            all.thenCombine(
                allowed(domain, address.get(), records), ReportDestinationResolver::append);
      }
    }
    return all;
  }

  private static List<String> append(List<String> addresses, List<String> more) {
    List<String> longer = new ArrayList<>(addresses);
    more.stream().filter(address -> !longer.contains(address)).forEach(longer::add);
    return List.copyOf(longer);
  }

  /** Of a URI {@code mailto:}; empty: it is another, or not of one address. */
  private static Optional<String> address(String text) {
    URI uri = URI.create(text);
    if (!"mailto".equals(uri.getScheme().toLowerCase(Locale.ROOT))) {
      return Optional.empty();
    }
    String address = uri.getSchemeSpecificPart().replaceFirst("\\?.*", "");
    return Optional.of(address).filter(a -> a.matches("[^@\\s,\\p{Cntrl}]+@[^@\\s,\\p{Cntrl}]+"));
  }

  private static String host(String address) {
    return DomainName.normalize(address.substring(address.indexOf('@') + 1));
  }

  private CompletionStage<List<String>> allowed(
      String domain, String address, DmarcRecordResolver records) {
    String host = host(address);
    return records
        .walk(domain)
        .thenCombine(
            records.walk(host),
            (own, other) ->
                own.isWhole()
                    && other.isWhole()
                    && own.organizationalDomain().equals(other.organizationalDomain()))
        .thenCompose(
            isOwn ->
                isOwn
                    ? CompletableFuture.completedStage(List.of(address))
                    : names
                        .txtRecords(domain + "._report._dmarc." + host)
                        .thenApply(answer -> allowed(answer, address)));
  }

  /** What the other domain says: yes, yes but to another address of its own, or nothing. */
  private static List<String> allowed(DnsResolver.Answer<String> answer, String address) {
    List<DmarcRecord> words =
        answer.orNone().stream().map(DmarcRecord::parse).flatMap(Optional::stream).toList();
    if (words.isEmpty()) {
      return List.of();
    }
    List<String> instead =
        words.stream()
            .flatMap(record -> record.reportUris().stream())
            .map(ReportDestinationResolver::address)
            .flatMap(Optional::stream)
            .toList();
    if (instead.isEmpty()) {
      return List.of(address);
    }
    boolean isOwn = instead.stream().allMatch(other -> host(other).equals(host(address)));
    return isOwn ? instead : List.of();
  }
}
