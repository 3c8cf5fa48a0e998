package dev.staffetta.fulltext;

import dev.staffetta.fulltext.SearchIndexBlockWriter.MessageWords;
import dev.staffetta.imap.search.SearchableTextExtractor;
import dev.staffetta.imap.search.SearchableTextExtractor.Extent;
import dev.staffetta.jmap.mail.index.EmailSearchText;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.util.ByteString;

/**
 * Reads messages and indexes their text. Used by one thread, which may block, and which pauses as
 * long as it has worked, because mail traffic has priority.
 */
final class MessageIndexer {
  /** Mails that are read in one go. */
  private static final int BATCH_SIZE = 64;

  /** Text that is read in one go, in bytes; some more when the last mail has much. */
  private static final long BATCH_BYTES = 512 * 1024;

  /** A mail with more text, in bytes, is read whenever somebody searches: there are few. */
  private static final long MAX_TEXT_BYTES = 512 * 1024;

  private static final long TIMEOUT_SECONDS = 60;

  private final ContentStore contents;

  MessageIndexer(ContentStore contents) {
    this.contents = contents;
  }

  /**
   * Writes down the first of these mails, as many as one block holds; those that are gone are left
   * out.
   *
   * @param mails ascending
   * @return how many it were
   */
  int index(AccountId account, List<ContentId> mails, SearchIndexBlockWriter block)
      throws InterruptedException {
    int done = 0;
    while (done < mails.size() && !block.isFull()) {
      long start = System.nanoTime();
      List<ContentId> next = mails.subList(done, Math.min(mails.size(), done + BATCH_SIZE));
      done += read(account, next, block);
      TimeUnit.NANOSECONDS.sleep(System.nanoTime() - start);
    }
    return done;
  }

  /** A mail whose texts are to be read. */
  private record UnindexedMessage(
      ContentId id, MessageSummary summary, SearchableTextExtractor texts, boolean isTooLong) {
    static UnindexedMessage of(ContentId id, MessageSummary summary) {
      SearchableTextExtractor texts = new SearchableTextExtractor(summary);
      return new UnindexedMessage(id, summary, texts, texts.size() > MAX_TEXT_BYTES);
    }

    /** In pieces that are small enough to be read together with others. */
    List<SmallRange> ranges() {
      List<SmallRange> stretches = new ArrayList<>();
      for (Extent extent : isTooLong ? List.<Extent>of() : texts.extents()) {
        for (long from = 0; from < extent.length(); from += ContentStore.MAX_SMALL_BYTES) {
          int length = (int) Math.min(ContentStore.MAX_SMALL_BYTES, extent.length() - from);
          stretches.add(new SmallRange(id, extent.offset() + from, length));
        }
      }
      return stretches;
    }
  }

  private int read(AccountId account, List<ContentId> mails, SearchIndexBlockWriter block)
      throws InterruptedException {
    List<Optional<MessageSummary>> summaries = await(contents.summariesOfExisting(account, mails));
    List<UnindexedMessage> unread = new ArrayList<>();
    int done = 0;
    for (long bytes = 0; done < summaries.size() && bytes < BATCH_BYTES; done++) {
      Optional<MessageSummary> summary = summaries.get(done);
      if (summary.isPresent()) {
        UnindexedMessage mail = UnindexedMessage.of(mails.get(done), summary.get());
        unread.add(mail);
        bytes += mail.isTooLong() ? 0 : mail.texts().size();
      }
    }
    List<SmallRange> stretches = unread.stream().flatMap(mail -> mail.ranges().stream()).toList();
    Iterator<Optional<ByteString>> read =
        (stretches.isEmpty()
                ? List.<Optional<ByteString>>of()
                : await(contents.readSmall(account, stretches)))
            .iterator();
    for (UnindexedMessage mail : unread) {
      add(mail, read, block);
    }
    return done;
  }

  private static void add(
      UnindexedMessage mail, Iterator<Optional<ByteString>> read, SearchIndexBlockWriter block) {
    MessageWords words = new MessageWords();
    boolean isThere = true;
    if (mail.isTooLong()) {
      words.markUnindexed();
    } else {
      List<byte[]> texts = new ArrayList<>();
      for (Extent extent : mail.texts().extents()) {
        ByteArrayOutputStream text = new ByteArrayOutputStream((int) extent.length());
        for (long from = 0; from < extent.length(); from += ContentStore.MAX_SMALL_BYTES) {
          Optional<ByteString> piece = read.next();
          isThere &= piece.isPresent();
          piece.ifPresent(bytes -> text.writeBytes(bytes.toArrayUnsafe()));
        }
        texts.add(text.toByteArray());
      }
      if (isThere) {
        mail.texts().extract(texts, words);
      }
    }
    if (isThere) {
      block.add(mail.id(), EmailSearchText.of(mail.summary()), words);
    }
  }

  private static <T> T await(CompletionStage<T> stage) throws InterruptedException {
    try {
      return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("messages cannot be read now", e);
    }
  }
}
