package dev.staffetta.dnsbl;

import com.google.common.net.InetAddresses;
import dev.staffetta.dnsbl.DnsList.Kind;
import dev.staffetta.dnsbl.DnsListResult.Entry;
import dev.staffetta.dnsbl.MonitoredDnsList.TestEntries;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.DnsResolver.Answer;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Queries the configured DNS lists. A list is suspended while it lists everything, lists nothing or
 * does not respond. Thread-safe.
 */
public final class DnsListChecker {
  /** Domains of one mail that are looked up. */
  static final int MAX_DOMAINS = 10;

  private static final int MAX_NAME_LENGTH = 253;
  private static final int MAX_REASON_LENGTH = 200;

  private final DnsResolver names;
  private final List<MonitoredDnsList> ipv4;
  private final List<MonitoredDnsList> ipv6;
  private final List<MonitoredDnsList> domains;

  public DnsListChecker(List<DnsList> lists, DnsResolver names, Clock clock) {
    this.names = names;
    this.ipv4 = tested(lists, TestEntries.IPV4, clock);
    this.ipv6 = tested(lists, TestEntries.IPV6, clock);
    this.domains = tested(lists, TestEntries.DOMAINS, clock);
  }

  private List<MonitoredDnsList> tested(List<DnsList> lists, TestEntries entries, Clock clock) {
    Kind kind = entries == TestEntries.DOMAINS ? Kind.DOMAINS : Kind.ADDRESSES;
    return lists.stream()
        .filter(list -> list.kind() == kind)
        .map(list -> new MonitoredDnsList(list, entries, names, clock))
        .toList();
  }

  /** How many lists are set aside now; one that is so for IPv4 and for IPv6 counts twice. */
  public long suspendedCount() {
    return Stream.of(ipv4, ipv6, domains)
        .flatMap(List::stream)
        .filter(MonitoredDnsList::isSuspended)
        .count();
  }

  /**
   * Looks a client up, and domains that its mail speaks of, of which the first ten count. The stage
   * never fails: who does not answer lists nothing.
   */
  public CompletionStage<DnsListResult> lookUp(InetAddress client, Collection<String> spokenOf) {
    List<CompletableFuture<Optional<Entry>>> questions = new ArrayList<>();
    String address = InetAddresses.toAddrString(client);
    for (MonitoredDnsList list : client instanceof Inet4Address ? ipv4 : ipv6) {
      questions.add(entry(list, address, DnsListZone.reversed(client)));
    }
    List<String> looked =
        spokenOf.stream()
            .map(d -> d.toLowerCase(Locale.ROOT))
            .distinct()
            .limit(MAX_DOMAINS)
            .toList();
    for (MonitoredDnsList list : domains) {
      for (String domain : looked) {
        if (isName(domain + "." + list.list().zone())) {
          questions.add(entry(list, domain, domain));
        }
      }
    }
    return CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all ->
                new DnsListResult(
                    questions.stream()
                        .map(CompletableFuture::join)
                        .flatMap(Optional::stream)
                        .toList()));
  }

  /** Whether DNS can be asked for it (RFC 1035 2.3.4). */
  private static boolean isName(String name) {
    return name.length() <= MAX_NAME_LENGTH
        && name.chars().allMatch(c -> c > ' ' && c <= '~')
        && Stream.of(name.split("\\.", -1)).allMatch(l -> !l.isEmpty() && l.length() <= 63);
  }

  private CompletableFuture<Optional<Entry>> entry(
      MonitoredDnsList list, String listed, String name) {
    return list.isUsable()
        .thenCompose(
            isOfUse ->
                isOfUse
                    ? DnsListZone.query(name, list.list(), names)
                        .thenCompose(answer -> entry(list.list(), listed, name, answer))
                    : nothing())
        .exceptionally(e -> Optional.empty())
        .toCompletableFuture();
  }

  private static CompletionStage<Optional<Entry>> nothing() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Only who is listed has a reason, which a list need not give (RFC 5782 2.1). */
  private CompletionStage<Optional<Entry>> entry(
      DnsList list, String listed, String name, Answer<InetAddress> answer) {
    Optional<String> found =
        DnsListZone.entries(answer).stream().filter(list::isListing).findFirst();
    if (found.isEmpty()) {
      return nothing();
    }
    return names
        .txtRecords(name + "." + list.zone())
        .thenApply(
            texts ->
                Optional.of(
                    new Entry(
                        list,
                        listed,
                        found.get(),
                        texts.orNone().stream().filter(DnsListChecker::isShown).findFirst())));
  }

  private static boolean isShown(String text) {
    return text.length() <= MAX_REASON_LENGTH && text.chars().allMatch(c -> c >= ' ' && c <= '~');
  }
}
