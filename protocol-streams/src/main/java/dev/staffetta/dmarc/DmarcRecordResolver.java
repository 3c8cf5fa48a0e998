package dev.staffetta.dmarc;

import dev.staffetta.ports.DnsResolver;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Looks up the DMARC records needed for one message, each at most once. */
final class DmarcRecordResolver {
  /**
   * What a domain publishes.
   *
   * @param isKnown whether DNS answered
   */
  private record LookupResult(Optional<DmarcRecord> record, boolean isKnown) {}

  private final Function<String, CompletionStage<DnsResolver.Answer<String>>> lookup;
  private final Map<String, CompletionStage<LookupResult>> asked = new ConcurrentHashMap<>();

  DmarcRecordResolver(Function<String, CompletionStage<DnsResolver.Answer<String>>> lookup) {
    this.lookup = lookup;
  }

  /** The TXT records of any name. */
  CompletionStage<DnsResolver.Answer<String>> texts(String name) {
    return lookup.apply(name);
  }

  /** From a domain upwards as far as it matters. */
  CompletionStage<DnsTreeWalk> walk(String domain) {
    return walk(new DnsTreeWalk(domain, List.of(), true), DnsTreeWalk.targets(domain).iterator());
  }

  /** As {@link #walk}, but no further than the domain itself if that publishes a record. */
  CompletionStage<DnsTreeWalk> policyWalk(String domain) {
    DnsTreeWalk none = new DnsTreeWalk(domain, List.of(), true);
    return at(domain)
        .thenCompose(
            found -> found.record().isPresent() ? done(with(none, domain, found)) : walk(domain));
  }

  private CompletionStage<DnsTreeWalk> walk(DnsTreeWalk soFar, Iterator<String> targets) {
    if (soFar.isComplete() || !soFar.isWhole() || !targets.hasNext()) {
      return done(soFar);
    }
    String target = targets.next();
    return at(target).thenCompose(found -> walk(with(soFar, target, found), targets));
  }

  private static DnsTreeWalk with(DnsTreeWalk walk, String domain, LookupResult found) {
    if (!found.isKnown()) {
      return new DnsTreeWalk(walk.start(), walk.places(), false);
    }
    return found
        .record()
        .map(record -> walk.with(new DnsTreeWalk.DomainRecord(domain, record)))
        .orElse(walk);
  }

  private CompletionStage<LookupResult> at(String domain) {
    return asked.computeIfAbsent(
        domain, name -> texts("_dmarc." + name).thenApply(DmarcRecordResolver::found));
  }

  private static LookupResult found(DnsResolver.Answer<String> answer) {
    List<DmarcRecord> records =
        answer.orNone().stream().map(DmarcRecord::parse).flatMap(Optional::stream).toList();
    // RFC 9989 4.10: of several none counts.
    return new LookupResult(
        records.size() == 1 ? Optional.of(records.get(0)) : Optional.empty(),
        !(answer instanceof DnsResolver.Answer.Failed));
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
