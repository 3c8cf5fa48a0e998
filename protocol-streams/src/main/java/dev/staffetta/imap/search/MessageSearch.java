package dev.staffetta.imap.search;

import dev.staffetta.imap.MessageGroups;
import dev.staffetta.imap.MessageGroups.Part;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Contents.SmallStretch;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.UidSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.util.ByteString;

/**
 * Finds the messages that match a SEARCH (RFC 9051 6.4.4): first using the message table and the
 * text index, then the summaries of the undecided messages, and finally the contents of those still
 * undecided. One instance per connection.
 */
public final class MessageSearch {
  /** Rows of the table that are looked at in one go for a few keys; then others get their turn. */
  private static final int BLOCK = 4096;

  /** So few messages are read sooner than an index is asked. */
  private static final int FEW = 200;

  /** How many groups of summaries are read at the same time. */
  private static final int GROUPS = 2;

  /** How many contents are read at the same time. */
  private static final int READS = 4;

  /** Of small contents, in bytes, that are read at once. */
  private static final int PORTION = 256 * 1024;

  private final Contents contents;
  private final Materializer materializer;

  /** What follows the end of a stream runs here: by itself it would start a thread of its own. */
  private final Executor executor;

  private final SharedKillSwitch end = KillSwitches.shared("search");

  /** Reads from these contents. */
  public MessageSearch(Contents contents, Materializer materializer) {
    this.contents = contents;
    this.materializer = materializer;
    this.executor = materializer.executionContext();
  }

  /**
   * The UIDs of the messages that match; {@code request.table().sequenceNumbers(uids)} are their
   * sequence numbers. A message whose content is gone matches only by what the table knows. Fails
   * when contents cannot be read now.
   */
  public CompletionStage<UidSet> search(SearchRequest request) {
    SearchPlan plan = new SearchPlan(request);
    // Both by sequence number. Threads that follow one another fill them in.
    BitSet matching = new BitSet(request.table().size() + 1);
    BitSet open = new BitSet(request.table().size() + 1);
    open.set(1, request.table().size() + 1);
    return scan(plan, request.table(), 1, matching, open)
        .thenCompose(
            scanned ->
                open.cardinality() < FEW || !plan.mayAsk()
                    ? CompletableFuture.completedStage(null)
                    : plan.ask(contents.texts())
                        .thenCompose(asked -> scan(plan, request.table(), 1, matching, open)))
        .thenCompose(scanned -> readOpen(plan, request, open, matching))
        .thenApply(done -> uids(request.table(), matching));
  }

  /** Looks at the open rows from {@code first} on; those of which nothing can be told stay so. */
  private CompletionStage<Void> scan(
      SearchPlan plan, MessageTable table, int first, BitSet matching, BitSet open) {
    int end = Math.min(table.size() + 1, first + BLOCK / plan.weight());
    for (int number = open.nextSetBit(first);
        number >= 0 && number < end;
        number = open.nextSetBit(number + 1)) {
      SearchAnswer answer = plan.answer(plan.candidate(number, Optional.empty()));
      matching.set(number, answer == SearchAnswer.YES);
      open.set(number, answer == SearchAnswer.UNKNOWN);
    }
    return end > table.size()
        ? CompletableFuture.completedStage(null)
        : CompletableFuture.supplyAsync(() -> scan(plan, table, end, matching, open), executor)
            .thenCompose(rest -> rest);
  }

  private CompletionStage<Void> readOpen(
      SearchPlan plan, SearchRequest request, BitSet open, BitSet matching) {
    if (open.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    return MessageGroups.read(
            () ->
                new MessageGroups(
                    request.table(),
                    open.stream().iterator(),
                    size -> plan.weight() * MessageGroups.summary(size)),
            GROUPS,
            numbers -> withSummaries(plan, request, numbers))
        .mapConcat(candidates -> portions(plan, candidates))
        .mapAsync(GROUPS, portion -> readSmall(plan, request.account(), portion))
        .mapConcat(candidates -> candidates)
        .mapAsync(READS, candidate -> read(plan, request.account(), candidate))
        .filter(candidate -> plan.answer(candidate) == SearchAnswer.YES)
        // Last: what is before it may have ended, and wait for a content that never comes.
        .via(end.flow())
        .runForeach(candidate -> matching.set(candidate.sequenceNumber()), materializer)
        .thenApplyAsync(done -> null, executor);
  }

  private static UidSet uids(MessageTable table, BitSet matching) {
    return UidSet.ofAscending(matching.stream().mapToLong(table::uid));
  }

  /** Those that match by their summary, or may match by their content. */
  private CompletionStage<Part<List<Candidate>>> withSummaries(
      SearchPlan plan, SearchRequest request, List<Integer> numbers) {
    List<ContentId> ids =
        numbers.stream().map(number -> request.table().get(number).content()).toList();
    return contents
        .summariesOfExisting(request.account(), ids)
        .thenApply(
            summaries -> {
              List<Candidate> left = new ArrayList<>();
              for (int i = 0; i < summaries.size(); i++) {
                Candidate candidate = plan.candidate(numbers.get(i), summaries.get(i));
                if (plan.answer(candidate) != SearchAnswer.NO) {
                  left.add(candidate);
                }
              }
              return new Part<>(left, numbers.subList(summaries.size(), numbers.size()));
            });
  }

  /** What is to be read of a message, where it is small. */
  private record Small(Candidate candidate, Iterator<Region> regions, SmallStretch stretch) {
    static Optional<Small> of(SearchPlan plan, Candidate candidate) {
      if (candidate.summary().isEmpty() || plan.answer(candidate) != SearchAnswer.UNKNOWN) {
        return Optional.empty();
      }
      List<Region> regions = Region.of(candidate.summary().get(), plan.texts());
      long from = regions.stream().mapToLong(Region::offset).min().orElse(0);
      long to = regions.stream().mapToLong(r -> r.offset() + r.length()).max().orElse(0);
      return to == from || to - from > Contents.SMALL
          ? Optional.empty()
          : Optional.of(
              new Small(
                  candidate,
                  regions.iterator(),
                  SmallStretch.of(
                      candidate.message().content(),
                      candidate.summary().get(),
                      from,
                      (int) (to - from))));
    }
  }

  /** Candidates that are read in one go, and those of them that are small enough for that. */
  private record Portion(List<Candidate> all, List<Small> small) {}

  private static List<Portion> portions(SearchPlan plan, List<Candidate> candidates) {
    List<Portion> portions = new ArrayList<>();
    int free = 0;
    for (Candidate candidate : candidates) {
      if (free <= 0) {
        portions.add(new Portion(new ArrayList<>(), new ArrayList<>()));
        free = PORTION;
      }
      Portion last = portions.get(portions.size() - 1);
      last.all().add(candidate);
      Optional<Small> small = Small.of(plan, candidate);
      small.ifPresent(last.small()::add);
      free -= small.map(one -> one.stretch().length()).orElse(0);
    }
    return portions;
  }

  /** Asking for many small contents at once costs hardly more than asking for one. */
  private CompletionStage<List<Candidate>> readSmall(
      SearchPlan plan, AccountId account, Portion portion) {
    if (portion.small().isEmpty()) {
      return CompletableFuture.completedStage(portion.all());
    }
    return contents
        .readSmall(account, portion.small().stream().map(Small::stretch).toList())
        .thenApplyAsync(
            read -> {
              for (int i = 0; i < read.size(); i++) {
                Small small = portion.small().get(i);
                read.get(i).ifPresent(bytes -> searchSmall(plan, small, bytes));
              }
              return portion.all();
            },
            executor);
  }

  private static void searchSmall(SearchPlan plan, Small small, ByteString bytes) {
    Candidate candidate = small.candidate();
    for (Optional<RegionSearch> search = nextSearch(plan, candidate, small.regions());
        search.isPresent();
        search = nextSearch(plan, candidate, small.regions())) {
      Region region = search.get().region();
      int from = (int) (region.offset() - small.stretch().offset());
      search.get().offer(bytes.slice(from, from + (int) region.length()).toArrayUnsafe());
      search.get().finish();
    }
  }

  /** Reads as much of a candidate's content as is needed to tell; none if it is gone. */
  private CompletionStage<Candidate> read(SearchPlan plan, AccountId account, Candidate candidate) {
    if (candidate.summary().isEmpty() || plan.answer(candidate) != SearchAnswer.UNKNOWN) {
      return CompletableFuture.completedStage(candidate);
    }
    Iterator<Region> regions = Region.of(candidate.summary().get(), plan.texts()).iterator();
    return readRegions(plan, account, candidate, regions)
        .handle(
            (done, failure) -> {
              if (failure != null && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
                throw new CompletionException(failure);
              }
              return candidate;
            });
  }

  private CompletionStage<Void> readRegions(
      SearchPlan plan, AccountId account, Candidate candidate, Iterator<Region> regions) {
    return nextSearch(plan, candidate, regions)
        .map(
            search ->
                readRegion(plan, account, candidate, search)
                    // Async: where reads complete at once, each region would deepen the stack.
                    .thenComposeAsync(
                        done -> readRegions(plan, account, candidate, regions), executor))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /** What to look for next, and where; empty: it can be told whether the candidate matches. */
  private static Optional<RegionSearch> nextSearch(
      SearchPlan plan, Candidate candidate, Iterator<Region> regions) {
    while (regions.hasNext()) {
      Region region = regions.next();
      if (region.kind() != Region.Kind.MESSAGE_HEADER) {
        candidate.headerRead();
      }
      if (plan.answer(candidate) != SearchAnswer.UNKNOWN) {
        return Optional.empty();
      }
      List<ContentText> wanted =
          plan.texts().stream()
              .filter(t -> region.kind().holds(t) && candidate.answer(t) == SearchAnswer.UNKNOWN)
              .toList();
      if (!wanted.isEmpty()) {
        return Optional.of(new RegionSearch(region, wanted, candidate));
      }
    }
    candidate.allRead();
    return Optional.empty();
  }

  private CompletionStage<Void> readRegion(
      SearchPlan plan, AccountId account, Candidate candidate, RegionSearch search) {
    Region region = search.region();
    if (region.length() <= Contents.SMALL) {
      return contents
          .readSmall(account, candidate.message().content(), region.offset(), (int) region.length())
          .thenAccept(
              bytes -> {
                search.offer(bytes.toArrayUnsafe());
                search.finish();
              });
    }
    return contents
        .read(account, candidate.message().content(), region.offset(), region.length())
        .via(end.flow())
        .takeWhile(
            chunk ->
                search.offer(chunk.toArrayUnsafe())
                    && plan.answer(candidate) == SearchAnswer.UNKNOWN)
        .run(materializer)
        .thenAcceptAsync(done -> search.finish(), executor);
  }

  /** Stops searches under way: their stages fail. For the end of the connection. */
  public void close() {
    end.abort(new IllegalStateException("the connection ended during a search"));
  }
}
