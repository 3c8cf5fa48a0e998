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
  /** With fewer emails than this, reading them is faster than querying the text index. */
  private static final int INDEX_THRESHOLD = 200;

  private final AccountId account;
  private final EmailSearchTextCache searchTextCache;
  private final ContentStore contents;
  private final Materializer materializer;

  /** Runs filtering and sorting, which take tens of milliseconds for 100,000 emails. */
  private final Executor executor;

  EmailQueryExecutor(
      AccountId account,
      EmailSearchTextCache searchTextCache,
      ContentStore contents,
      Materializer materializer,
      Executor executor) {
    this.account = account;
    this.searchTextCache = searchTextCache;
    this.contents = contents;
    this.materializer = materializer;
    this.executor = executor;
  }

  /** Returns all matching emails, sorted. Stops reading contents once {@code aborted} completes. */
  CompletionStage<List<VisibleEmail>> find(
      AccountEmailSnapshot mails, EmailSearchQuery query, CompletionStage<?> aborted) {
    ThreadKeywordCache threads = new ThreadKeywordCache(mails);
    EmailFilterMatcher matcher = new EmailFilterMatcher(query.filter(), threads);
    TextIndex index = mails.rows().size() < INDEX_THRESHOLD ? TextIndex.EMPTY : contents.texts();
    return index
        .find(account, matcher.indexQueries())
        .thenApplyAsync(
            known -> {
              matcher.setIndexResults(known);
              return filterByMailboxData(mails, matcher);
            },
            executor)
        .thenCompose(candidates -> filterBySearchText(candidates, matcher, aborted))
        .thenCompose(candidates -> filterByContent(candidates, matcher, aborted))
        .thenCompose(
            found ->
                EmailSorter.needsHeadings(query.orders())
                    ? withSortFields(index, found, aborted)
                    : CompletableFuture.completedStage(found))
        .thenApplyAsync(
            found -> {
              List<VisibleEmail> sorted =
                  EmailSorter.sorted(found, query.orders(), threads).stream()
                      .map(EmailCandidate::mail)
                      .toList();
              return query.isCollapsed() ? collapseThreads(sorted) : sorted;
            },
            executor);
  }

  /** Keeps only the first email of each thread. */
  static List<VisibleEmail> collapseThreads(List<VisibleEmail> sorted) {
    Set<Long> seenThreads = Sets.newHashSetWithExpectedSize(sorted.size());
    return sorted.stream().filter(mail -> seenThreads.add(mail.row().thread())).toList();
  }

  /** The index of an email in a list; negative if it is absent. */
  static int indexOf(List<VisibleEmail> all, ContentId id) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).row().compareTo(id) == 0) {
        return i;
      }
    }
    return -1;
  }

  /** The emails that match or may match, judging by the mailbox data and the text index. */
  private static List<EmailCandidate> filterByMailboxData(
      AccountEmailSnapshot mails, EmailFilterMatcher matcher) {
    List<EmailCandidate> found = new ArrayList<>();
    mails.forEachVisible(
        mail -> {
          MatchOutcome outcome = matcher.evaluate(mail, EmailSearchText.UNREAD);
          if (outcome != MatchOutcome.NO) {
            found.add(EmailCandidate.of(mail, outcome == MatchOutcome.YES));
          }
        });
    return found;
  }

  private CompletionStage<List<EmailCandidate>> filterBySearchText(
      List<EmailCandidate> candidates, EmailFilterMatcher matcher, CompletionStage<?> aborted) {
    List<ContentId> undecided =
        candidates.stream()
            .filter(candidate -> !candidate.isCertain())
            .map(EmailCandidate::id)
            .toList();
    if (undecided.isEmpty()) {
      return CompletableFuture.completedStage(candidates);
    }
    return searchTextCache
        .load(account, undecided, aborted)
        .thenApplyAsync(
            read -> {
              Iterator<EmailSearchText> next = read.iterator();
              List<EmailCandidate> remaining = new ArrayList<>();
              for (EmailCandidate candidate : candidates) {
                if (candidate.isCertain()) {
                  remaining.add(candidate);
                } else {
                  EmailSearchText text = next.next();
                  MatchOutcome outcome = matcher.evaluate(candidate.mail(), text);
                  if (outcome != MatchOutcome.NO) {
                    remaining.add(candidate.with(text, outcome == MatchOutcome.YES));
                  }
                }
              }
              return remaining;
            },
            executor);
  }

  /** Adds the sort fields to the candidates. */
  private CompletionStage<List<EmailCandidate>> withSortFields(
      TextIndex index, List<EmailCandidate> found, CompletionStage<?> aborted) {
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
              return searchTextCache
                  .load(account, unknown, aborted)
                  .thenApplyAsync(
                      read -> {
                        Iterator<EmailSearchText> next = read.iterator();
                        List<EmailCandidate> withFields = new ArrayList<>(found.size());
                        for (int i = 0; i < found.size(); i++) {
                          withFields.add(
                              found
                                  .get(i)
                                  .with(known.get(i).orElseGet(() -> next.next().heading())));
                        }
                        return withFields;
                      },
                      executor);
            });
  }

  private CompletionStage<List<EmailCandidate>> filterByContent(
      List<EmailCandidate> candidates, EmailFilterMatcher matcher, CompletionStage<?> aborted) {
    List<EmailCandidate> undecided =
        candidates.stream().filter(candidate -> !candidate.isCertain()).toList();
    if (undecided.isEmpty()) {
      return CompletableFuture.completedStage(candidates);
    }
    MessageTable table = table(undecided);
    MessageSearcher search = new MessageSearcher(contents, materializer);
    aborted.thenRun(search::close);
    CompletionStage<Void> searched = CompletableFuture.completedStage(null);
    for (Map.Entry<Integer, SearchKey> wanted : matcher.contentSearches().entrySet()) {
      searched =
          searched
              .thenCompose(done -> search.search(request(table, wanted.getValue())))
              .thenAccept(
                  uids ->
                      matcher.setContentMatches(
                          wanted.getKey(),
                          table.stream(uids).map(Message::content).collect(Collectors.toSet())));
    }
    return searched.thenApply(
        done ->
            candidates.stream()
                .filter(
                    candidate ->
                        candidate.isCertain()
                            || matcher.evaluate(candidate.mail(), candidate.text())
                                == MatchOutcome.YES)
                .toList());
  }

  /** Presents emails as a message table, so that the message searcher can scan them. */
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

  /** The thread ids of the given emails. */
  static Set<Long> threads(AccountEmailSnapshot mails, Set<ContentId> ids) {
    return ids.stream()
        .flatMap(id -> mails.rows().find(id).stream())
        .map(EmailRow::thread)
        .collect(Collectors.toSet());
  }
}
