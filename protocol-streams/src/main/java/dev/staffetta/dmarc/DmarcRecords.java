package dev.staffetta.dmarc;

import dev.staffetta.ports.Names;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Looks up the DMARC records needed for one message, each at most once. */
final class DmarcRecords {
  /**
   * What a domain publishes.
   *
   * @param isKnown whether DNS answered
   */
  private record Found(Optional<DmarcRecord> record, boolean isKnown) {}

  private final Function<String, CompletionStage<Names.Answer<String>>> lookup;
  private final Map<String, CompletionStage<Found>> asked = new ConcurrentHashMap<>();

  DmarcRecords(Function<String, CompletionStage<Names.Answer<String>>> lookup) {
    this.lookup = lookup;
  }

  /** The TXT records of any name. */
  CompletionStage<Names.Answer<String>> texts(String name) {
    return lookup.apply(name);
  }

  /** From a domain upwards as far as it matters. */
  CompletionStage<TreeWalk> walk(String domain) {
    return walk(new TreeWalk(domain, List.of(), true), TreeWalk.targets(domain).iterator());
  }

  /** As {@link #walk}, but no further than the domain itself if that publishes a record. */
  CompletionStage<TreeWalk> policyWalk(String domain) {
    TreeWalk none = new TreeWalk(domain, List.of(), true);
    return at(domain)
        .thenCompose(
            found -> found.record().isPresent() ? done(with(none, domain, found)) : walk(domain));
  }

  private CompletionStage<TreeWalk> walk(TreeWalk soFar, Iterator<String> targets) {
    if (soFar.isOver() || !soFar.isWhole() || !targets.hasNext()) {
      return done(soFar);
    }
    String target = targets.next();
    return at(target).thenCompose(found -> walk(with(soFar, target, found), targets));
  }

  private static TreeWalk with(TreeWalk walk, String domain, Found found) {
    if (!found.isKnown()) {
      return new TreeWalk(walk.start(), walk.places(), false);
    }
    return found.record().map(record -> walk.with(new TreeWalk.Place(domain, record))).orElse(walk);
  }

  private CompletionStage<Found> at(String domain) {
    return asked.computeIfAbsent(
        domain, name -> texts("_dmarc." + name).thenApply(DmarcRecords::found));
  }

  private static Found found(Names.Answer<String> answer) {
    List<DmarcRecord> records =
        answer.orNone().stream().map(DmarcRecord::parse).flatMap(Optional::stream).toList();
    // RFC 9989 4.10: of several none counts.
    return new Found(
        records.size() == 1 ? Optional.of(records.get(0)) : Optional.empty(),
        !(answer instanceof Names.Answer.Failed));
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
