package dev.staffetta.relay;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import dev.staffetta.async.Stages;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.QueuedMessage;
import dev.staffetta.model.Sender;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.smtp.client.LineTruncator;
import dev.staffetta.store.Store;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Counts and samples a sender's waiting mail, from each queue's {@link SenderIndex}. */
public final class SenderBacklogReader {
  private static final int PAGE_SIZE = 2000;
  private static final int ITEMS_PER_READ = 200;

  private final Store store;
  private final ContentStore contents;

  /**
   * The totals of the selected mail.
   *
   * @param unresponsive the number of queues whose mail is not fully counted
   */
  public record Backlog(
      long messages, long recipients, long bytes, int unresponsive, List<Sample> samples) {}

  /**
   * One of the selected messages.
   *
   * @param subject decoded and truncated; an empty string if it is missing or cannot be read
   */
  public record Sample(Sender sender, QueuedMessage message, String subject) {}

  public SenderBacklogReader(Store store, ContentStore contents) {
    this.store = store;
    this.contents = contents;
  }

  /** Leaves out the copies that a domain has forwarded, unless the caller may see that domain. */
  public CompletionStage<Backlog> read(
      Sender sender, QueuedMailFilter filter, BiPredicate<String, Instant> maySee, int maxSamples) {
    return read(
        sender,
        new Totals(
            entry ->
                filter.matches(entry.id(), entry.accepted())
                    && entry.forwardedBy().stream()
                        .allMatch(domain -> maySee.test(domain, entry.accepted())),
            maxSamples));
  }

  /**
   * The accounts that have submitted the selected mail, each with the period in which it did. Fails
   * if a queue does not reply.
   */
  public CompletionStage<Map<Sender, Range<Instant>>> authors(
      Sender sender, QueuedMailFilter filter) {
    Map<Sender, Range<Instant>> periods = new ConcurrentHashMap<>();
    Consumer<QueueItem> add =
        item ->
            item.sender()
                .filter(
                    author ->
                        author.account().isPresent()
                            && item.isSubmittedBySender()
                            && filter.discards(item))
                .ifPresent(
                    author ->
                        periods.merge(
                            author, Range.singleton(item.mail().accepted()), Range::span));
    return Stages.mapInBatches(
            IntStream.range(0, store.partitions()).boxed().toList(),
            queue ->
                store
                    .outages()
                    .orRefuse(
                        queue,
                        () ->
                            scan(
                                queue,
                                sender,
                                page ->
                                    Stages.each(
                                        Lists.partition(page, ITEMS_PER_READ),
                                        entries ->
                                            store
                                                .getAtLeader(
                                                    queue,
                                                    entries.stream()
                                                        .map(entry -> QueueKeys.item(entry.id()))
                                                        .toList())
                                                .thenAccept(
                                                    values ->
                                                        values.stream()
                                                            .flatMap(Optional::stream)
                                                            .map(QueueItemCodec::read)
                                                            .forEach(add))))))
        .thenApply(replied -> periods);
  }

  private CompletionStage<Backlog> read(Sender sender, Totals totals) {
    return Stages.mapInBatches(
            IntStream.range(0, store.partitions()).boxed().toList(),
            queue -> count(queue, sender, totals).handle((done, failure) -> failure == null))
        .thenCompose(
            replied ->
                Stages.mapInBatches(totals.sampled(), one -> sample(one.getValue(), one.getKey()))
                    .thenApply(
                        samples ->
                            totals.toBacklog(Collections.frequency(replied, false), samples)));
  }

  private CompletionStage<Void> count(int queue, Sender sender, Totals totals) {
    return scan(
        queue,
        sender,
        page -> {
          page.forEach(entry -> totals.add(queue, entry));
          return Stages.done();
        });
  }

  private CompletionStage<Void> scan(
      int queue, Sender sender, Function<List<SenderIndex.Entry>, CompletionStage<Void>> onPage) {
    return Stages.repeat(
        SenderIndex.itemsOf(sender.key(), Optional.empty()),
        rest ->
            store
                .scanAtLeader(queue, rest, PAGE_SIZE)
                .thenCompose(
                    page ->
                        onPage
                            .apply(page.stream().map(SenderIndex.Entry::of).toList())
                            .thenApply(
                                done ->
                                    page.size() < PAGE_SIZE
                                        ? Optional.empty()
                                        : Optional.of(rest.after(page.get(PAGE_SIZE - 1).key())))));
  }

  /** The sample of an item, or none if it has left the queue. */
  private CompletionStage<List<Sample>> sample(int queue, ContentId id) {
    return store
        .getAtLeader(queue, List.of(QueueKeys.item(id)))
        .thenApply(values -> values.get(0).map(QueueItemCodec::read).stream().toList())
        .thenCompose(
            items ->
                Stages.map(
                    items,
                    item ->
                        subject(queue, item)
                            .thenApply(
                                subject ->
                                    new Sample(
                                        item.sender().orElseThrow(),
                                        ShardedQueueAdmin.mail(queue, item),
                                        subject))));
  }

  private CompletionStage<String> subject(int queue, QueueItem item) {
    return contents
        .summaries(RelayQueue.owner("#" + queue), List.of(item.content()))
        .thenApply(all -> all.get(0).envelope().subject().orElse(""))
        .thenApply(subject -> LineTruncator.truncate(EncodedWords.decode(subject)))
        .exceptionally(unreadable -> "");
  }

  /** Keeps the lowest ids as samples: ids are hashes, so the choice is random but stable. */
  private static final class Totals {
    private final Predicate<SenderIndex.Entry> filter;
    private final int maxSamples;
    private final NavigableMap<ContentId, Integer> queuesBySample = new TreeMap<>();
    private long messages;
    private long recipients;
    private long bytes;

    Totals(Predicate<SenderIndex.Entry> filter, int maxSamples) {
      this.filter = filter;
      this.maxSamples = maxSamples;
    }

    synchronized void add(int queue, SenderIndex.Entry entry) {
      if (!filter.test(entry)) {
        return;
      }
      messages++;
      recipients += entry.recipients();
      bytes += entry.sizeInBytes();
      queuesBySample.put(entry.id(), queue);
      if (queuesBySample.size() > maxSamples) {
        queuesBySample.pollLastEntry();
      }
    }

    synchronized List<Map.Entry<ContentId, Integer>> sampled() {
      return List.copyOf(queuesBySample.entrySet());
    }

    synchronized Backlog toBacklog(int unresponsive, List<List<Sample>> samples) {
      return new Backlog(
          messages,
          recipients,
          bytes,
          unresponsive,
          samples.stream()
              .flatMap(List::stream)
              .sorted(Comparator.comparing(sample -> sample.message().accepted()))
              .toList());
    }
  }
}
