package dev.staffetta.jmap.mail.index;

import com.google.common.collect.Sets;
import dev.staffetta.imap.RecentMessages;
import dev.staffetta.imap.search.MessageSearch;
import dev.staffetta.imap.search.SearchAnswer;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.jmap.mail.index.Ordering.Found;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.MailQuery;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.TextIndex;
import dev.staffetta.ports.UidSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.pekko.stream.Materializer;

/**
 * Finds the emails that match a query: first using the mailboxes and the text index, then the
 * header texts of the undecided emails, and finally the contents of those still undecided.
 */
final class MailFinder {
  /** So few mails are read sooner than an index is asked. */
  private static final int FEW = 200;

  private final AccountId account;
  private final MailTexts texts;
  private final Contents contents;
  private final Materializer materializer;

  /** Where mails are looked through: a hundred thousand take some hundredths of a second. */
  private final Executor work;

  MailFinder(
      AccountId account,
      MailTexts texts,
      Contents contents,
      Materializer materializer,
      Executor work) {
    this.account = account;
    this.texts = texts;
    this.contents = contents;
    this.materializer = materializer;
    this.work = work;
  }

  /** The whole list. */
  CompletionStage<List<SeenMail>> find(AccountMails mails, MailQuery query) {
    ThreadKeywords threads = new ThreadKeywords(mails);
    Matching matching = new Matching(query.filter(), threads);
    TextIndex index = mails.rows().size() < FEW ? TextIndex.EMPTY : contents.texts();
    return index
        .find(account, matching.sought())
        .thenApplyAsync(
            known -> {
              matching.known(known);
              return byMailboxes(mails, matching);
            },
            work)
        .thenCompose(some -> byTexts(some, matching))
        .thenCompose(some -> byContents(some, matching))
        .thenCompose(
            found ->
                Ordering.needsHeadings(query.orders())
                    ? headed(index, found)
                    : CompletableFuture.completedStage(found))
        .thenApplyAsync(
            found -> {
              List<SeenMail> sorted =
                  Ordering.sorted(found, query.orders(), threads).stream()
                      .map(Found::mail)
                      .toList();
              return query.isCollapsed() ? collapsed(sorted) : sorted;
            },
            work);
  }

  /** The first of each thread. */
  static List<SeenMail> collapsed(List<SeenMail> sorted) {
    Set<Long> met = Sets.newHashSetWithExpectedSize(sorted.size());
    return sorted.stream().filter(mail -> met.add(mail.row().thread())).toList();
  }

  /** Where a mail is in a list; below 0: nowhere. */
  static int indexOf(List<SeenMail> all, ContentId id) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).row().compareTo(id) == 0) {
        return i;
      }
    }
    return -1;
  }

  /** Those that match, or may match. */
  private static List<Found> byMailboxes(AccountMails mails, Matching matching) {
    List<Found> found = new ArrayList<>();
    mails.forEachSeen(
        mail -> {
          SearchAnswer answer = matching.of(mail, MailText.UNREAD);
          if (answer != SearchAnswer.NO) {
            found.add(Found.of(mail, answer == SearchAnswer.YES));
          }
        });
    return found;
  }

  private CompletionStage<List<Found>> byTexts(List<Found> some, Matching matching) {
    List<ContentId> open = some.stream().filter(one -> !one.isCertain()).map(Found::id).toList();
    if (open.isEmpty()) {
      return CompletableFuture.completedStage(some);
    }
    return texts
        .of(account, open)
        .thenApplyAsync(
            read -> {
              Iterator<MailText> next = read.iterator();
              List<Found> left = new ArrayList<>();
              for (Found one : some) {
                if (one.isCertain()) {
                  left.add(one);
                } else {
                  MailText text = next.next();
                  SearchAnswer answer = matching.of(one.mail(), text);
                  if (answer != SearchAnswer.NO) {
                    left.add(one.with(text, answer == SearchAnswer.YES));
                  }
                }
              }
              return left;
            },
            work);
  }

  /** With what they are ordered by. */
  private CompletionStage<List<Found>> headed(TextIndex index, List<Found> found) {
    return index
        .headings(account, found.stream().map(Found::id).toList())
        .thenCompose(
            known -> {
              List<ContentId> unknown = new ArrayList<>();
              for (int i = 0; i < found.size(); i++) {
                if (known.get(i).isEmpty()) {
                  unknown.add(found.get(i).id());
                }
              }
              return texts
                  .of(account, unknown)
                  .thenApplyAsync(
                      read -> {
                        Iterator<MailText> next = read.iterator();
                        List<Found> headed = new ArrayList<>(found.size());
                        for (int i = 0; i < found.size(); i++) {
                          headed.add(
                              found
                                  .get(i)
                                  .with(known.get(i).orElseGet(() -> next.next().heading())));
                        }
                        return headed;
                      },
                      work);
            });
  }

  private CompletionStage<List<Found>> byContents(List<Found> some, Matching matching) {
    List<Found> open = some.stream().filter(one -> !one.isCertain()).toList();
    if (open.isEmpty()) {
      return CompletableFuture.completedStage(some);
    }
    MessageTable table = table(open);
    MessageSearch search = new MessageSearch(contents, materializer);
    CompletionStage<Void> searched = CompletableFuture.completedStage(null);
    for (Map.Entry<Integer, SearchKey> wanted : matching.inContents().entrySet()) {
      searched =
          searched
              .thenCompose(done -> search.search(request(table, wanted.getValue())))
              .thenAccept(
                  uids ->
                      matching.found(
                          wanted.getKey(),
                          table.stream(uids).map(Message::content).collect(Collectors.toSet())));
    }
    return searched.thenApply(
        done ->
            some.stream()
                .filter(
                    one ->
                        one.isCertain() || matching.of(one.mail(), one.text()) == SearchAnswer.YES)
                .toList());
  }

  /** Mails as if they were a mailbox's messages, in which a search can look. */
  private static MessageTable table(List<Found> mails) {
    List<Message> rows = new ArrayList<>(mails.size());
    for (Found found : mails) {
      Message message = found.mail().message();
      rows.add(
          new Message(
              rows.size() + 1L, 0, 0, message.size(), message.internalDate(), message.content()));
    }
    return MessageTable.of(rows);
  }

  private SearchRequest request(MessageTable table, SearchKey key) {
    return new SearchRequest(
        account, table, table, RecentMessages.NONE, UidSet.EMPTY, key, Instant.EPOCH);
  }

  /** The threads of these mails. */
  static Set<Long> threads(AccountMails mails, Set<ContentId> ids) {
    return ids.stream()
        .flatMap(id -> mails.rows().find(id).stream())
        .map(MailRow::thread)
        .collect(Collectors.toSet());
  }
}
