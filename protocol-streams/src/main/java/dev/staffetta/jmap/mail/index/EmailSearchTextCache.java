package dev.staffetta.jmap.mail.index;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import dev.staffetta.jmap.mail.EmailSummaryReader;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Caches the search texts of as many emails as fit; the others are read again, at about 20
 * microseconds each. Thread-safe.
 */
public final class EmailSearchTextCache {
  private static final int BATCH_SIZE = 64;
  private static final int MAX_CONCURRENT_BATCHES = 2;
  private static final int MAX_READS_WITHOUT_TURN = 1000;

  private final ContentStore contents;
  private final Materializer materializer;
  private final long maxBytes;
  private final Cache<AccountId, AccountCacheEntry> entriesByAccount;

  /**
   * The texts of one account. An account is searched as a whole, so they are cached and evicted
   * together.
   *
   * @param bytes their estimated memory use
   */
  private record AccountCacheEntry(
      Map<ContentId, EmailSearchText> textsByEmail, AtomicLong bytes) {}

  /**
   * Creates a cache.
   *
   * @param maxBytes the memory limit; one account may use half of it
   */
  public EmailSearchTextCache(ContentStore contents, Materializer materializer, long maxBytes) {
    this.contents = contents;
    this.materializer = materializer;
    this.maxBytes = maxBytes;
    this.entriesByAccount =
        CacheBuilder.newBuilder()
            .maximumWeight(maxBytes)
            .concurrencyLevel(1)
            .weigher(
                (AccountId account, AccountCacheEntry texts) ->
                    Ints.saturatedCast(texts.bytes().get()))
            // Expire entries, so that texts of deleted emails cannot crowd out the others.
            .expireAfterWrite(Duration.ofHours(1))
            .build();
  }

  /**
   * Returns the search texts of the emails, in the same order. Takes a search turn if many must be
   * read, so the caller must not hold one. Stops reading and fails once {@code aborted} completes.
   */
  CompletionStage<List<EmailSearchText>> load(
      AccountId account, List<ContentId> mails, CompletionStage<?> aborted) {
    Map<ContentId, EmailSearchText> cached = entryOf(account).textsByEmail();
    return mails.stream().filter(mail -> !cached.containsKey(mail)).count() > MAX_READS_WITHOUT_TURN
        ? contents.admitSearch(account, mails.size(), () -> loadNow(account, mails, aborted))
        : loadNow(account, mails, aborted);
  }

  private CompletionStage<List<EmailSearchText>> loadNow(
      AccountId account, List<ContentId> mails, CompletionStage<?> aborted) {
    List<EmailSearchText> texts = new ArrayList<>(mails.size());
    List<ContentId> unread = new ArrayList<>();
    AccountCacheEntry entry = entryOf(account);
    for (ContentId mail : mails) {
      EmailSearchText text = entry.textsByEmail().get(mail);
      texts.add(text == null ? EmailSearchText.UNREAD : text);
      if (text == null) {
        unread.add(mail);
      }
    }
    SharedKillSwitch killSwitch = KillSwitches.shared("search-texts");
    aborted.thenRun(() -> killSwitch.abort(new IllegalStateException("the query was aborted")));
    return Source.from(unread)
        .grouped(BATCH_SIZE)
        .mapAsync(MAX_CONCURRENT_BATCHES, batch -> read(account, batch, entry))
        .via(killSwitch.flow())
        .mapConcat(batch -> batch)
        .runWith(Sink.seq(), materializer)
        .whenComplete(
            (read, failure) -> {
              if (!unread.isEmpty()) {
                // Put the entry again, so that the cache recomputes its weight.
                entriesByAccount.put(account, entry);
              }
            })
        .thenApply(
            read -> {
              Iterator<EmailSearchText> next = read.iterator();
              texts.replaceAll(text -> text.isRead() ? text : next.next());
              return texts;
            });
  }

  private CompletionStage<List<EmailSearchText>> read(
      AccountId account, List<ContentId> mails, AccountCacheEntry entry) {
    return new EmailSummaryReader(contents, account)
        .read(
            mails,
            (batch, summaries) -> {
              List<EmailSearchText> texts = new ArrayList<>(batch.size());
              for (int i = 0; i < batch.size(); i++) {
                texts.add(summaries.get(i).map(EmailSearchText::of).orElse(EmailSearchText.LOST));
                remember(batch.get(i), texts.get(i), entry);
              }
              return CompletableFuture.completedStage(texts);
            });
  }

  private AccountCacheEntry entryOf(AccountId account) {
    return entriesByAccount
        .asMap()
        .computeIfAbsent(
            account, key -> new AccountCacheEntry(new ConcurrentHashMap<>(), new AtomicLong()));
  }

  private void remember(ContentId mail, EmailSearchText text, AccountCacheEntry entry) {
    if (entry.bytes().get() < maxBytes / 2
        && entry.textsByEmail().putIfAbsent(mail, text) == null) {
      entry.bytes().addAndGet(text.estimatedBytes());
    }
  }
}
