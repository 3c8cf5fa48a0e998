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
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Caches the search texts of as many emails as fit; the others are read again, at about 20
 * microseconds each. Thread-safe.
 */
public final class EmailSearchTextCache {
  private static final int BATCH_SIZE = 64;
  private static final int MAX_CONCURRENT_BATCHES = 2;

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

  /** Returns the search texts of the emails, in the same order. */
  CompletionStage<List<EmailSearchText>> load(AccountId account, List<ContentId> mails) {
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
    return Source.from(unread)
        .grouped(BATCH_SIZE)
        .mapAsync(MAX_CONCURRENT_BATCHES, batch -> read(account, batch, entry))
        .mapConcat(batch -> batch)
        .runWith(Sink.seq(), materializer)
        .thenApply(
            read -> {
              if (!read.isEmpty()) {
                // Put the entry again, so that the cache recomputes its weight.
                entriesByAccount.put(account, entry);
              }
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
    AccountCacheEntry cached = entriesByAccount.getIfPresent(account);
    return cached == null
        ? new AccountCacheEntry(new ConcurrentHashMap<>(), new AtomicLong())
        : cached;
  }

  private void remember(ContentId mail, EmailSearchText text, AccountCacheEntry entry) {
    if (entry.bytes().get() < maxBytes / 2
        && entry.textsByEmail().putIfAbsent(mail, text) == null) {
      entry.bytes().addAndGet(text.estimatedBytes());
    }
  }
}
