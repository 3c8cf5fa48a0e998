package dev.staffetta.jmap.mail.index;

import com.google.common.collect.Sets;
import dev.staffetta.imap.RecentMessages;
import dev.staffetta.imap.search.MatchOutcome;
import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.jmap.mail.index.EmailSorter.EmailCandidate;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.TextIndex;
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
final class EmailQueryExecutor {
  /** So few mails are read sooner than an index is asked. */
  private static final int INDEX_THRESHOLD = 200;

  private final AccountId account;
  private final EmailSearchTextCache texts;
  private final ContentStore contents;
  private final Materializer materializer;

  /** Where mails are looked through: a hundred thousand take some hundredths of a second. */
  private final Executor work;

  EmailQueryExecutor(
      AccountId account,
      EmailSearchTextCache texts,
      ContentStore contents,
      Materializer materializer,
      Executor work) {
    this.account = account;
    this.texts = texts;
    this.contents = contents;
    this.materializer = materializer;
    this.work = work;
  }

  /** The whole list. */
  CompletionStage<List<VisibleEmail>> find(AccountEmailSnapshot mails, EmailSearchQuery query) {
    ThreadKeywordCache threads = new ThreadKeywordCache(mails);
    EmailFilterMatcher matching = new EmailFilterMatcher(query.filter(), threads);
    TextIndex index = mails.rows().size() < INDEX_THRESHOLD ? TextIndex.EMPTY : contents.texts();
    return index
        .find(account, matching.indexQueries())
        .thenApplyAsync(
            known -> {
              matching.setIndexResults(known);
              return byMailboxes(mails, matching);
            },
            work)
        .thenCompose(some -> byTexts(some, matching))
        .thenCompose(some -> byContents(some, matching))
        .thenCompose(
            found ->
                EmailSorter.needsHeadings(query.orders())
                    ? headed(index, found)
                    : CompletableFuture.completedStage(found))
        .thenApplyAsync(
            found -> {
              List<VisibleEmail> sorted =
                  EmailSorter.sorted(found, query.orders(), threads).stream()
                      .map(EmailCandidate::mail)
                      .toList();
              return query.isCollapsed() ? collapseThreads(sorted) : sorted;
            },
            work);
  }

  /** The first of each thread. */
  static List<VisibleEmail> collapseThreads(List<VisibleEmail> sorted) {
    Set<Long> met = Sets.newHashSetWithExpectedSize(sorted.size());
    return sorted.stream().filter(mail -> met.add(mail.row().thread())).toList();
  }

  /** Where a mail is in a list; below 0: nowhere. */
  static int indexOf(List<VisibleEmail> all, ContentId id) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).row().compareTo(id) == 0) {
        return i;
      }
    }
    return -1;
  }

  /** Those that match, or may match. */
  private static List<EmailCandidate> byMailboxes(
      AccountEmailSnapshot mails, EmailFilterMatcher matching) {
    List<EmailCandidate> found = new ArrayList<>();
    mails.forEachVisible(
        mail -> {
          MatchOutcome answer = matching.evaluate(mail, EmailSearchText.UNREAD);
          if (answer != MatchOutcome.NO) {
            found.add(EmailCandidate.of(mail, answer == MatchOutcome.YES));
          }
        });
    return found;
  }

  private CompletionStage<List<EmailCandidate>> byTexts(
      List<EmailCandidate> some, EmailFilterMatcher matching) {
    List<ContentId> open =
        some.stream().filter(one -> !one.isCertain()).map(EmailCandidate::id).toList();
    if (open.isEmpty()) {
      return CompletableFuture.completedStage(some);
    }
    return texts
        .load(account, open)
        .thenApplyAsync(
            read -> {
              Iterator<EmailSearchText> next = read.iterator();
              List<EmailCandidate> left = new ArrayList<>();
              for (EmailCandidate one : some) {
                if (one.isCertain()) {
                  left.add(one);
                } else {
                  EmailSearchText text = next.next();
                  MatchOutcome answer = matching.evaluate(one.mail(), text);
                  if (answer != MatchOutcome.NO) {
                    left.add(one.with(text, answer == MatchOutcome.YES));
                  }
                }
              }
              return left;
            },
            work);
  }

  /** With what they are ordered by. */
  private CompletionStage<List<EmailCandidate>> headed(
      TextIndex index, List<EmailCandidate> found) {
    return index
        .sortFields(account, found.stream().map(EmailCandidate::id).toList())
        .thenCompose(
            known -> {
              List<ContentId> unknown = new ArrayList<>();
              for (int i = 0; i < found.size(); i++) {
                if (known.get(i).isEmpty()) {
                  unknown.add(found.get(i).id());
                }
              }
              return texts
                  .load(account, unknown)
                  .thenApplyAsync(
                      read -> {
                        Iterator<EmailSearchText> next = read.iterator();
                        List<EmailCandidate> headed = new ArrayList<>(found.size());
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

  private CompletionStage<List<EmailCandidate>> byContents(
      List<EmailCandidate> some, EmailFilterMatcher matching) {
    List<EmailCandidate> open = some.stream().filter(one -> !one.isCertain()).toList();
    if (open.isEmpty()) {
      return CompletableFuture.completedStage(some);
    }
    MessageTable table = table(open);
    MessageSearcher search = new MessageSearcher(contents, materializer);
    CompletionStage<Void> searched = CompletableFuture.completedStage(null);
    for (Map.Entry<Integer, SearchKey> wanted : matching.contentSearches().entrySet()) {
      searched =
          searched
              .thenCompose(done -> search.search(request(table, wanted.getValue())))
              .thenAccept(
                  uids ->
                      matching.setContentMatches(
                          wanted.getKey(),
                          table.stream(uids).map(Message::content).collect(Collectors.toSet())));
    }
    return searched.thenApply(
        done ->
            some.stream()
                .filter(
                    one ->
                        one.isCertain()
                            || matching.evaluate(one.mail(), one.text()) == MatchOutcome.YES)
                .toList());
  }

  /** Mails as if they were a mailbox's messages, in which a search can look. */
  private static MessageTable table(List<EmailCandidate> mails) {
    List<Message> rows = new ArrayList<>(mails.size());
    for (EmailCandidate found : mails) {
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
  static Set<Long> threads(AccountEmailSnapshot mails, Set<ContentId> ids) {
    return ids.stream()
        .flatMap(id -> mails.rows().find(id).stream())
        .map(EmailRow::thread)
        .collect(Collectors.toSet());
  }
}
