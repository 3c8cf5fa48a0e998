package dev.staffetta.recall;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import dev.staffetta.async.Stages;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.mailbox.StoredMailbox;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Finds the copies of a recall's messages in one account.
 *
 * <p>The references to the delivered contents say which folders have them. If one has none, a copy
 * may have another content id, and all folders are searched. Either way it loads only the segments
 * that have messages from the time of the deliveries, one at a time.
 */
record CopyFinder(
    RecallContext context,
    DomainGeneration generation,
    Recall recall,
    Target target,
    AccountId account,
    FolderTree tree) {

  /** A message's internal date is the start of its delivery, and the trace has the end. */
  private static final Duration MAX_DELIVERY_TIME = Duration.ofHours(1);

  private static final Duration DATE_TOLERANCE = Duration.ofMinutes(1);
  private static final int MAX_REFERENCES = 250;
  private static final int ROWS_PER_READ = 64;

  /** Return-Path follows only the few fields that delivery has put before it. */
  private static final int HEADER_START_BYTES = 16 << 10;

  /** A script that redirects an edited message replaces the sender, and says so. */
  private static final Pattern RETURN_PATH =
      Pattern.compile("(?m)^Return-Path: <([^\r\n]*)>\r\n(X-Staffetta-Edited-By:)?");

  static Refusal movedMeanwhile() {
    return new Refusal(Refusal.Code.UNAVAILABLE, "a copy was moved or deleted meanwhile");
  }

  /** Passes on the copies, a few at a time. Fails temporarily if it may have missed one. */
  CompletionStage<Void> forEach(BiFunction<MailboxId, List<Message>, CompletionStage<?>> action) {
    return references()
        .thenCompose(
            before ->
                Stages.each(mailboxes(before), mailbox -> search(mailbox, action))
                    .thenCompose(done -> references())
                    .thenAccept(
                        after -> {
                          for (int i = 0; i < after.size(); i++) {
                            if (after.get(i).size() < MAX_REFERENCES
                                && before.get(i).size() < MAX_REFERENCES
                                && !before.get(i).containsAll(after.get(i))) {
                              throw movedMeanwhile();
                            }
                          }
                        }));
  }

  /** For each delivered content, the keys by which the account's mailboxes refer to it. */
  private CompletionStage<List<Set<ByteString>>> references() {
    Store store = context.store();
    String referrer = ShardedMailboxes.TYPE.name() + "|" + account.key() + "/";
    return Stages.map(
        target.contents(),
        id ->
            store
                .retryOnSplit(
                    () ->
                        store.scanAtLeader(
                            store.partitionOf(account.key()),
                            KeyRange.beginningWith(StoreKeys.references(contentId(id), referrer)),
                            MAX_REFERENCES))
                .thenApply(
                    pairs ->
                        pairs.stream()
                            .map(pair -> ByteString.fromArray(pair.key()))
                            .collect(Collectors.toSet())));
  }

  private List<MailboxId> mailboxes(List<Set<ByteString>> references) {
    boolean searchesAll =
        references.isEmpty()
            || references.stream()
                .anyMatch(keys -> keys.isEmpty() || keys.size() == MAX_REFERENCES);
    if (searchesAll) {
      return tree.folders().values().stream().flatMap(folder -> folder.mailbox().stream()).toList();
    }
    return references.stream()
        .flatMap(Set::stream)
        .flatMap(key -> StoredMailbox.idOf(StoreKeys.ownerOf(key.toArray())).stream())
        .filter(mailbox -> mailbox.account().equals(account))
        .distinct()
        .toList();
  }

  private CompletionStage<Void> search(
      MailboxId mailbox, BiFunction<MailboxId, List<Message>, CompletionStage<?>> action) {
    long first =
        TimeUnit.MILLISECONDS.toSeconds(target.firstMillis()) - MAX_DELIVERY_TIME.toSeconds();
    long last = TimeUnit.MILLISECONDS.toSeconds(target.lastMillis()) + DATE_TOLERANCE.toSeconds();
    Range<Long> seconds = Range.closed(first, last);
    return Refusal.unless(Refusal.Code.NONEXISTENT, context.mailboxes().view(mailbox))
        .thenApply(view -> view.map(found -> found.messages().segments()).orElse(List.of()))
        .thenCompose(
            segments ->
                Stages.each(
                    segments.stream()
                        .filter(segment -> segment.summary().latestDate() >= first)
                        .filter(segment -> segment.summary().earliestDate() <= last)
                        .toList(),
                    segment ->
                        segment
                            .load()
                            .thenCompose(loaded -> copiesIn(loaded, seconds))
                            .thenApply(found -> withoutSentCopies(mailbox, found))
                            .thenCompose(
                                copies ->
                                    copies.isEmpty()
                                        ? Stages.done()
                                        : action.apply(mailbox, copies).thenRun(() -> {}))));
  }

  /** A team's copy of what was sent in its name has the same Return-Path, but other content. */
  private List<Message> withoutSentCopies(MailboxId mailbox, List<Message> found) {
    boolean isSent =
        tree.folders().values().stream()
            .filter(folder -> folder.use().equals(Optional.of(SpecialUse.SENT)))
            .anyMatch(folder -> folder.mailbox().equals(Optional.of(mailbox)));
    return found.stream()
        .filter(row -> !isSent || target.contents().contains(row.content().toString()))
        .toList();
  }

  private CompletionStage<List<Message>> copiesIn(MessageSegment segment, Range<Long> seconds) {
    List<Message> candidates =
        segment.rows().stream()
            .filter(row -> !row.isExpunged())
            .filter(row -> seconds.contains(row.internalDate().getEpochSecond()))
            .toList();
    List<Message> copies = new ArrayList<>();
    return Stages.each(
            Lists.partition(candidates, ROWS_PER_READ),
            some -> Stages.repeat(some, rest -> match(rest, copies)))
        .thenApply(done -> copies);
  }

  /** Adds the copies among the first of these rows, and returns the rows that are left. */
  private CompletionStage<Optional<List<Message>>> match(List<Message> rows, List<Message> copies) {
    return context
        .contents()
        .summariesOfExisting(account, rows.stream().map(Message::content).toList())
        .thenCompose(
            summaries -> {
              List<Integer> indexes =
                  IntStream.range(0, summaries.size())
                      .filter(i -> summaries.get(i).filter(this::hasSubject).isPresent())
                      .boxed()
                      .toList();
              List<String> marks =
                  indexes.stream()
                      .flatMap(
                          i ->
                              Stream.of(
                                  RecallTables.contentMark(
                                      recall, rows.get(i).content().toString()),
                                  RecallTables.messageIdMark(
                                      recall, messageId(summaries.get(i).orElseThrow()))))
                      .toList();
              return context
                  .tables()
                  .readAll(RecallTables.MARKS, marks.stream().map(generation::key).toList())
                  .thenCompose(
                      found ->
                          Stages.mapInBatches(
                              IntStream.range(0, indexes.size()).boxed().toList(),
                              i ->
                                  isCopy(
                                      rows.get(indexes.get(i)),
                                      summaries.get(indexes.get(i)).orElseThrow(),
                                      found.get(2 * i).exists(),
                                      found.get(2 * i + 1).exists())))
                  .thenApply(
                      isCopy -> {
                        for (int i = 0; i < indexes.size(); i++) {
                          if (isCopy.get(i)) {
                            copies.add(rows.get(indexes.get(i)));
                          }
                        }
                        return Optional.of(rows.subList(summaries.size(), rows.size()))
                            .filter(rest -> !rest.isEmpty());
                      });
            });
  }

  private boolean hasSubject(MessageSummary summary) {
    return recall
        .criteria()
        .matchesSubject(summary.envelope().subject().map(EncodedWords::decode).orElse(""));
  }

  private CompletionStage<Boolean> isCopy(
      Message row, MessageSummary summary, boolean hasMarkedContent, boolean hasMarkedId) {
    if (hasMarkedContent || !hasMarkedId) {
      return CompletableFuture.completedStage(hasMarkedContent);
    }
    return context
        .contents()
        .readSmall(
            account, row.content(), 0, (int) Math.min(summary.headerSize(), HEADER_START_BYTES))
        .thenCompose(header -> hasMarkedSender(messageId(summary), header.utf8String()));
  }

  /**
   * A client's own copy has no Return-Path. This server's notices have the null sender, which
   * anybody can use, but no Received field.
   */
  private CompletionStage<Boolean> hasMarkedSender(String messageId, String header) {
    Matcher path = RETURN_PATH.matcher(header);
    if (!path.find() || (path.group(1).isEmpty() && !header.contains("\r\nReceived:"))) {
      return CompletableFuture.completedStage(false);
    }
    if (path.group(2) != null && !messageId.isEmpty()) {
      return CompletableFuture.completedStage(true);
    }
    String mark = RecallTables.senderMark(recall, messageId, DeliveryEvent.sanitize(path.group(1)));
    return context.tables().read(RecallTables.MARKS, generation.key(mark)).thenApply(Row::exists);
  }

  private static String messageId(MessageSummary summary) {
    return DeliveryEvent.sanitize(
        summary.envelope().messageId().map(DeliveryEvent::messageIdOf).orElse(""));
  }

  private static ContentId contentId(String hex) {
    return new ContentId(
        HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
  }
}
