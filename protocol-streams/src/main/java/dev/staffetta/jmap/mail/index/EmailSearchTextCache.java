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
  private final long mostBytes;
  private final Cache<AccountId, AccountCacheEntry> known;

  /**
   * Those of an account, which is searched as a whole: so they come and go together.
   *
   * @param bytes that they take
   */
  private record AccountCacheEntry(Map<ContentId, EmailSearchText> byMail, AtomicLong bytes) {}

  /**
   * @param mostBytes of memory, half of it for one account
   */
  public EmailSearchTextCache(ContentStore contents, Materializer materializer, long mostBytes) {
    this.contents = contents;
    this.materializer = materializer;
    this.mostBytes = mostBytes;
    this.known =
        CacheBuilder.newBuilder()
            .maximumWeight(mostBytes)
            .concurrencyLevel(1)
            .weigher(
                (AccountId account, AccountCacheEntry texts) ->
                    Ints.saturatedCast(texts.bytes().get()))
            // Of mails that are gone there may be so many that there is no room for others.
            .expireAfterWrite(Duration.ofHours(1))
            .build();
  }

  /** The texts of mails, in their order. */
  CompletionStage<List<EmailSearchText>> load(AccountId account, List<ContentId> mails) {
    List<EmailSearchText> texts = new ArrayList<>(mails.size());
    List<ContentId> unread = new ArrayList<>();
    AccountCacheEntry here = here(account);
    for (ContentId mail : mails) {
      EmailSearchText text = here.byMail().get(mail);
      texts.add(text == null ? EmailSearchText.UNREAD : text);
      if (text == null) {
        unread.add(mail);
      }
    }
    return Source.from(unread)
        .grouped(BATCH_SIZE)
        .mapAsync(MAX_CONCURRENT_BATCHES, some -> read(account, some, here))
        .mapConcat(some -> some)
        .runWith(Sink.seq(), materializer)
        .thenApply(
            read -> {
              if (!read.isEmpty()) {
                // Their weight is another.
                known.put(account, here);
              }
              Iterator<EmailSearchText> next = read.iterator();
              texts.replaceAll(text -> text.isRead() ? text : next.next());
              return texts;
            });
  }

  private CompletionStage<List<EmailSearchText>> read(
      AccountId account, List<ContentId> mails, AccountCacheEntry here) {
    return new EmailSummaryReader(contents, account)
        .read(
            mails,
            (some, summaries) -> {
              List<EmailSearchText> texts = new ArrayList<>(some.size());
              for (int i = 0; i < some.size(); i++) {
                texts.add(summaries.get(i).map(EmailSearchText::of).orElse(EmailSearchText.LOST));
                remember(some.get(i), texts.get(i), here);
              }
              return CompletableFuture.completedStage(texts);
            });
  }

  private AccountCacheEntry here(AccountId account) {
    AccountCacheEntry there = known.getIfPresent(account);
    return there == null
        ? new AccountCacheEntry(new ConcurrentHashMap<>(), new AtomicLong())
        : there;
  }

  private void remember(ContentId mail, EmailSearchText text, AccountCacheEntry here) {
    if (here.bytes().get() < mostBytes / 2 && here.byMail().putIfAbsent(mail, text) == null) {
      here.bytes().addAndGet(text.estimatedBytes());
    }
  }
}
