package dev.staffetta.mails.search;

import dev.staffetta.imap.search.SearchedTexts;
import dev.staffetta.imap.search.SearchedTexts.Extent;
import dev.staffetta.jmap.mail.index.MailText;
import dev.staffetta.mails.search.MailBlockWriter.WordsOfMail;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Contents.SmallStretch;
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
final class BlockMaker {
  /** Mails that are read in one go. */
  private static final int AT_ONCE = 64;

  /** Text that is read in one go, in bytes; some more when the last mail has much. */
  private static final long PORTION = 512 * 1024;

  /** A mail with more text, in bytes, is read whenever somebody searches: there are few. */
  private static final long MOST_TEXT = 512 * 1024;

  private static final long PATIENCE_SECONDS = 60;

  private final Contents contents;

  BlockMaker(Contents contents) {
    this.contents = contents;
  }

  /**
   * Writes down the first of these mails, as many as one block holds; those that are gone are left
   * out.
   *
   * @param mails ascending
   * @return how many it were
   */
  int make(AccountId account, List<ContentId> mails, MailBlockWriter block)
      throws InterruptedException {
    int done = 0;
    while (done < mails.size() && !block.isFull()) {
      long start = System.nanoTime();
      List<ContentId> next = mails.subList(done, Math.min(mails.size(), done + AT_ONCE));
      done += read(account, next, block);
      TimeUnit.NANOSECONDS.sleep(System.nanoTime() - start);
    }
    return done;
  }

  /** A mail whose texts are to be read. */
  private record Unread(
      ContentId id, MessageSummary summary, SearchedTexts texts, boolean isTooLong) {
    static Unread of(ContentId id, MessageSummary summary) {
      SearchedTexts texts = new SearchedTexts(summary);
      return new Unread(id, summary, texts, texts.size() > MOST_TEXT);
    }

    /** In pieces that are small enough to be read together with others. */
    List<SmallStretch> stretches() {
      List<SmallStretch> stretches = new ArrayList<>();
      for (Extent extent : isTooLong ? List.<Extent>of() : texts.extents()) {
        for (long from = 0; from < extent.length(); from += Contents.SMALL) {
          int length = (int) Math.min(Contents.SMALL, extent.length() - from);
          stretches.add(new SmallStretch(id, extent.offset() + from, length));
        }
      }
      return stretches;
    }
  }

  private int read(AccountId account, List<ContentId> mails, MailBlockWriter block)
      throws InterruptedException {
    List<Optional<MessageSummary>> summaries = await(contents.summariesOfExisting(account, mails));
    List<Unread> unread = new ArrayList<>();
    int done = 0;
    for (long bytes = 0; done < summaries.size() && bytes < PORTION; done++) {
      Optional<MessageSummary> summary = summaries.get(done);
      if (summary.isPresent()) {
        Unread mail = Unread.of(mails.get(done), summary.get());
        unread.add(mail);
        bytes += mail.isTooLong() ? 0 : mail.texts().size();
      }
    }
    List<SmallStretch> stretches =
        unread.stream().flatMap(mail -> mail.stretches().stream()).toList();
    Iterator<Optional<ByteString>> read =
        (stretches.isEmpty()
                ? List.<Optional<ByteString>>of()
                : await(contents.readSmall(account, stretches)))
            .iterator();
    for (Unread mail : unread) {
      add(mail, read, block);
    }
    return done;
  }

  private static void add(Unread mail, Iterator<Optional<ByteString>> read, MailBlockWriter block) {
    WordsOfMail words = new WordsOfMail();
    boolean isThere = true;
    if (mail.isTooLong()) {
      words.giveUp();
    } else {
      List<byte[]> texts = new ArrayList<>();
      for (Extent extent : mail.texts().extents()) {
        ByteArrayOutputStream text = new ByteArrayOutputStream((int) extent.length());
        for (long from = 0; from < extent.length(); from += Contents.SMALL) {
          Optional<ByteString> piece = read.next();
          isThere &= piece.isPresent();
          piece.ifPresent(bytes -> text.writeBytes(bytes.toArrayUnsafe()));
        }
        texts.add(text.toByteArray());
      }
      if (isThere) {
        mail.texts().tell(texts, words);
      }
    }
    if (isThere) {
      block.add(mail.id(), MailText.of(mail.summary()), words);
    }
  }

  private static <T> T await(CompletionStage<T> stage) throws InterruptedException {
    try {
      return stage.toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("mails cannot be read now", e);
    }
  }
}
