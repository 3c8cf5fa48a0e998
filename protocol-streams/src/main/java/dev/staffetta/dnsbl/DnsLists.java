package dev.staffetta.dnsbl;

import com.google.common.net.InetAddresses;
import dev.staffetta.dnsbl.DnsList.Kind;
import dev.staffetta.dnsbl.Listings.Entry;
import dev.staffetta.dnsbl.TestedList.Entries;
import dev.staffetta.ports.Names;
import dev.staffetta.ports.Names.Answer;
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
public final class DnsLists {
  /** Domains of one mail that are looked up. */
  static final int DOMAINS = 10;

  private static final int LONGEST_NAME = 253;
  private static final int LONGEST_REASON = 200;

  private final Names names;
  private final List<TestedList> ipv4;
  private final List<TestedList> ipv6;
  private final List<TestedList> domains;

  public DnsLists(List<DnsList> lists, Names names, Clock clock) {
    this.names = names;
    this.ipv4 = tested(lists, Entries.IPV4, clock);
    this.ipv6 = tested(lists, Entries.IPV6, clock);
    this.domains = tested(lists, Entries.DOMAINS, clock);
  }

  private List<TestedList> tested(List<DnsList> lists, Entries entries, Clock clock) {
    Kind kind = entries == Entries.DOMAINS ? Kind.DOMAINS : Kind.ADDRESSES;
    return lists.stream()
        .filter(list -> list.kind() == kind)
        .map(list -> new TestedList(list, entries, names, clock))
        .toList();
  }

  /** How many lists are set aside now; one that is so for IPv4 and for IPv6 counts twice. */
  public long setAside() {
    return Stream.of(ipv4, ipv6, domains)
        .flatMap(List::stream)
        .filter(TestedList::isSetAside)
        .count();
  }

  /**
   * Looks a client up, and domains that its mail speaks of, of which the first ten count. The stage
   * never fails: who does not answer lists nothing.
   */
  public CompletionStage<Listings> find(InetAddress client, Collection<String> spokenOf) {
    List<CompletableFuture<Optional<Entry>>> questions = new ArrayList<>();
    String address = InetAddresses.toAddrString(client);
    for (TestedList list : client instanceof Inet4Address ? ipv4 : ipv6) {
      questions.add(entry(list, address, Zone.reversed(client)));
    }
    List<String> looked =
        spokenOf.stream().map(d -> d.toLowerCase(Locale.ROOT)).distinct().limit(DOMAINS).toList();
    for (TestedList list : domains) {
      for (String domain : looked) {
        if (isName(domain + "." + list.list().zone())) {
          questions.add(entry(list, domain, domain));
        }
      }
    }
    return CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all ->
                new Listings(
                    questions.stream()
                        .map(CompletableFuture::join)
                        .flatMap(Optional::stream)
                        .toList()));
  }

  /** Whether DNS can be asked for it (RFC 1035 2.3.4). */
  private static boolean isName(String name) {
    return name.length() <= LONGEST_NAME
        && name.chars().allMatch(c -> c > ' ' && c <= '~')
        && Stream.of(name.split("\\.", -1)).allMatch(l -> !l.isEmpty() && l.length() <= 63);
  }

  private CompletableFuture<Optional<Entry>> entry(TestedList list, String listed, String name) {
    return list.isOfUse()
        .thenCompose(
            isOfUse ->
                isOfUse
                    ? Zone.ask(name, list.list(), names)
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
    Optional<String> found = Zone.entries(answer).stream().filter(list::counts).findFirst();
    if (found.isEmpty()) {
      return nothing();
    }
    return names
        .texts(name + "." + list.zone())
        .thenApply(
            texts ->
                Optional.of(
                    new Entry(
                        list,
                        listed,
                        found.get(),
                        texts.orNone().stream().filter(DnsLists::isShown).findFirst())));
  }

  private static boolean isShown(String text) {
    return text.length() <= LONGEST_REASON && text.chars().allMatch(c -> c >= ' ' && c <= '~');
  }
}
