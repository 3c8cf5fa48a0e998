package dev.staffetta.jmap.mail.index;

import dev.staffetta.imap.search.AccentFolder;
import dev.staffetta.imap.search.MatchOutcome;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailQueryFilter;
import dev.staffetta.model.EmailQueryFilter.All;
import dev.staffetta.model.EmailQueryFilter.Any;
import dev.staffetta.model.EmailQueryFilter.HasAttachment;
import dev.staffetta.model.EmailQueryFilter.HasHeader;
import dev.staffetta.model.EmailQueryFilter.HasKeyword;
import dev.staffetta.model.EmailQueryFilter.HasText;
import dev.staffetta.model.EmailQueryFilter.InMailbox;
import dev.staffetta.model.EmailQueryFilter.InMailboxOtherThan;
import dev.staffetta.model.EmailQueryFilter.None;
import dev.staffetta.model.EmailQueryFilter.ReceivedBefore;
import dev.staffetta.model.EmailQueryFilter.Smaller;
import dev.staffetta.model.EmailQueryFilter.SomeInThread;
import dev.staffetta.model.EmailQueryFilter.Term;
import dev.staffetta.ports.TextIndex.IndexMatches;
import dev.staffetta.ports.TextIndex.MatchResult;
import dev.staffetta.ports.TextIndex.SearchTerm;
import dev.staffetta.ports.TextIndex.TextField;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A compiled query filter. Each condition reads no more than it needs: the mailboxes and the text
 * index, then the email's {@link EmailSearchText}, then its content. Used by one thread at a time,
 * for one query.
 */
final class EmailFilterMatcher {
  private final List<FilterStep> steps = new ArrayList<>();

  /** The terms to look up in the text index before any email is read. */
  private final List<SearchTerm> indexQueries = new ArrayList<>();

  private List<IndexMatches> indexResults = List.of();

  /** The searches that need message content, by the index of their filter term. */
  private final Map<Integer, SearchKey> contentSearches = new HashMap<>();

  /** The emails that matched each content search, by term index. */
  private final Map<Integer, Set<ContentId>> contentMatches = new HashMap<>();

  private final MatchOutcome[] stack;

  /**
   * One filter term: a condition or, if {@code count} is not negative, an operator on that many
   * preceding results.
   */
  private record FilterStep(Condition condition, int count, boolean isOr, boolean isNegated) {
    static FilterStep of(Condition condition) {
      return new FilterStep(condition, -1, false, false);
    }
  }

  /** Tests an email as far as the available data allows. */
  private interface Condition {
    MatchOutcome evaluate(VisibleEmail mail, EmailSearchText text);
  }

  EmailFilterMatcher(EmailQueryFilter filter, ThreadKeywordCache threads) {
    for (Term term : filter.terms()) {
      steps.add(compile(term, threads));
    }
    this.stack = new MatchOutcome[steps.size() + 1];
  }

  private FilterStep compile(Term term, ThreadKeywordCache threads) {
    if (term instanceof All all) {
      return new FilterStep(EmailFilterMatcher::unusedCondition, all.count(), false, false);
    } else if (term instanceof Any any) {
      return new FilterStep(EmailFilterMatcher::unusedCondition, any.count(), true, false);
    } else if (term instanceof None none) {
      return new FilterStep(EmailFilterMatcher::unusedCondition, none.count(), true, true);
    } else if (term instanceof InMailbox in) {
      return FilterStep.of((mail, text) -> MatchOutcome.of(mail.isIn(in.mailbox())));
    } else if (term instanceof InMailboxOtherThan other) {
      return FilterStep.of(
          (mail, text) ->
              MatchOutcome.of(
                  mail.mailboxes().stream().anyMatch(m -> !other.mailboxes().contains(m))));
    } else if (term instanceof ReceivedBefore before) {
      return FilterStep.of(
          (mail, text) ->
              MatchOutcome.of(Instant.ofEpochSecond(mail.receivedAt()).isBefore(before.time())));
    } else if (term instanceof Smaller smaller) {
      return FilterStep.of((mail, text) -> MatchOutcome.of(mail.size() < smaller.size()));
    } else if (term instanceof HasKeyword has) {
      return FilterStep.of((mail, text) -> MatchOutcome.of(mail.hasKeyword(has.keyword())));
    } else if (term instanceof SomeInThread some) {
      return FilterStep.of(
          (mail, text) ->
              MatchOutcome.of(threads.isInSome(mail.thread(), some.keyword(), some.isThere())));
    } else if (term instanceof HasAttachment) {
      return FilterStep.of(
          setIndexResults(
              Set.of(TextField.ATTACHMENT),
              "",
              true,
              (mail, text) ->
                  text.isRead() ? MatchOutcome.of(text.hasAttachment()) : MatchOutcome.UNKNOWN));
    } else if (term instanceof HasHeader header) {
      String wanted = header.text().orElse("");
      Condition read =
          inContent(new SearchKey.Header(header.name(), wanted), (mail, text) -> false);
      return FilterStep.of(
          setIndexResults(
              Set.of(TextField.HEADER),
              header.name(),
              false,
              setIndexResults(Set.of(TextField.HEADER), wanted, false, read)));
    }
    return FilterStep.of(text((HasText) term));
  }

  private static MatchOutcome unusedCondition(VisibleEmail mail, EmailSearchText text) {
    throw new IllegalStateException("a filter operator is not a condition");
  }

  /**
   * A condition that uses the text index where it is conclusive, and falls back to another
   * condition.
   *
   * @param isConclusive whether an index hit alone proves a match
   */
  private Condition setIndexResults(
      Set<TextField> where, String text, boolean isConclusive, Condition fallback) {
    int number = indexQueries.size();
    indexQueries.add(new SearchTerm(where, text));
    return (mail, read) -> {
      MatchResult has =
          indexResults.isEmpty() ? MatchResult.UNKNOWN : indexResults.get(number).of(mail.id());
      return has == MatchResult.UNKNOWN || (has == MatchResult.YES && !isConclusive)
          ? fallback.evaluate(mail, read)
          : MatchOutcome.of(has == MatchResult.YES);
    };
  }

  private Condition text(HasText term) {
    return setIndexResults(indexFields(term.where()), term.text(), true, readText(term));
  }

  private static Set<TextField> indexFields(EmailQueryFilter.TextLocation where) {
    return switch (where) {
      case FROM -> Set.of(TextField.FROM);
      case TO -> Set.of(TextField.TO);
      case CC -> Set.of(TextField.CC);
      case BCC -> Set.of(TextField.BCC);
      case SUBJECT -> Set.of(TextField.VISIBLE_SUBJECT);
      case BODY -> Set.of(TextField.VISIBLE_BODY, TextField.FILE_NAME);
      case FILE_NAME -> Set.of(TextField.FILE_NAME);
      case ANYWHERE ->
          Set.of(
              TextField.FROM,
              TextField.TO,
              TextField.CC,
              TextField.BCC,
              TextField.VISIBLE_SUBJECT,
              TextField.VISIBLE_BODY,
              TextField.FILE_NAME);
    };
  }

  private Condition readText(HasText term) {
    String wanted = AccentFolder.fold(term.text());
    Predicate<String> has = field -> AccentFolder.foldCaseFolded(field).contains(wanted);
    SearchKey body = new SearchKey.VisibleBody(term.text());
    return switch (term.where()) {
      case FROM -> inText((mail, text) -> has.test(text.from()));
      case TO -> inText((mail, text) -> has.test(text.to()));
      case CC -> inText((mail, text) -> has.test(text.cc()));
      case BCC -> inText((mail, text) -> has.test(text.bcc()));
      case SUBJECT -> inText((mail, text) -> has.test(text.subject()));
      case FILE_NAME -> inText((mail, text) -> has.test(text.fileNames()));
      case BODY -> inContent(body, (mail, text) -> has.test(text.fileNames()));
      case ANYWHERE -> inContent(body, (mail, text) -> text.fields().stream().anyMatch(has));
    };
  }

  /** A test on an email's loaded search text. */
  private interface TextCondition {
    boolean matches(VisibleEmail mail, EmailSearchText text);
  }

  private static Condition inText(TextCondition condition) {
    return (mail, text) ->
        text.isRead() ? MatchOutcome.of(condition.matches(mail, text)) : MatchOutcome.UNKNOWN;
  }

  /** A condition that searches the content, unless the search text already matches. */
  private Condition inContent(SearchKey key, TextCondition earlier) {
    int termIndex = steps.size();
    contentSearches.put(termIndex, key);
    return (mail, text) -> {
      if (!text.isRead()) {
        return MatchOutcome.UNKNOWN;
      }
      if (earlier.matches(mail, text)) {
        return MatchOutcome.YES;
      }
      return Optional.ofNullable(contentMatches.get(termIndex))
          .map(mails -> MatchOutcome.of(mails.contains(mail.id())))
          .orElse(MatchOutcome.UNKNOWN);
    };
  }

  /** The terms to look up in the text index. */
  List<SearchTerm> indexQueries() {
    return indexQueries;
  }

  /** Supplies the text index's results for {@link #indexQueries}. */
  void setIndexResults(List<IndexMatches> results) {
    indexResults = results;
  }

  /**
   * The searches to run on message contents, each with the number under which to report its
   * matches.
   */
  Map<Integer, SearchKey> contentSearches() {
    return contentSearches;
  }

  /** Supplies the emails of the current batch that matched a content search. */
  void setContentMatches(int number, Set<ContentId> mails) {
    contentMatches.put(number, mails);
  }

  /** Starts the next batch of emails, whose contents have not been searched. */
  void clearContentMatches() {
    contentMatches.clear();
  }

  /**
   * Evaluates the filter for an email.
   *
   * @param text {@link EmailSearchText#UNREAD} if it has not been loaded
   */
  MatchOutcome evaluate(VisibleEmail mail, EmailSearchText text) {
    int size = 0;
    for (FilterStep step : steps) {
      if (step.count() < 0) {
        stack[size++] = step.condition().evaluate(mail, text);
      } else {
        size -= step.count();
        MatchOutcome combined = combined(size, step.count(), step.isOr());
        stack[size++] = step.isNegated() ? combined.not() : combined;
      }
    }
    return stack[size - 1];
  }

  private MatchOutcome combined(int from, int count, boolean isOr) {
    MatchOutcome decisive = MatchOutcome.of(isOr);
    MatchOutcome combined = decisive.not();
    for (int i = from; i < from + count; i++) {
      if (stack[i] == decisive) {
        return decisive;
      }
      combined = stack[i] == MatchOutcome.UNKNOWN ? MatchOutcome.UNKNOWN : combined;
    }
    return combined;
  }
}
