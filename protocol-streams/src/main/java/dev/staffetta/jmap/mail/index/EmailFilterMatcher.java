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
  private final List<FilterStep> tests = new ArrayList<>();

  /** What an index may know before anything is read, and what it does know. */
  private final List<SearchTerm> sought = new ArrayList<>();

  private List<IndexMatches> known = List.of();

  /** What must be looked for in contents, by the place of its term. */
  private final Map<Integer, SearchKey> inContents = new HashMap<>();

  /** In which contents it was found. */
  private final Map<Integer, Set<ContentId>> found = new HashMap<>();

  private final MatchOutcome[] stack;

  /** One term: a condition, or how many answers before it it combines, and how. */
  private record FilterStep(Condition condition, int count, boolean isOfAny, boolean isNegated) {
    static FilterStep of(Condition condition) {
      return new FilterStep(condition, -1, false, false);
    }
  }

  /** Whether a mail meets it, as far as it is known. */
  private interface Condition {
    MatchOutcome evaluate(VisibleEmail mail, EmailSearchText text);
  }

  EmailFilterMatcher(EmailQueryFilter filter, ThreadKeywordCache threads) {
    for (Term term : filter.terms()) {
      tests.add(test(term, threads));
    }
    this.stack = new MatchOutcome[tests.size() + 1];
  }

  private FilterStep test(Term term, ThreadKeywordCache threads) {
    if (term instanceof All all) {
      return new FilterStep(EmailFilterMatcher::nothing, all.count(), false, false);
    } else if (term instanceof Any any) {
      return new FilterStep(EmailFilterMatcher::nothing, any.count(), true, false);
    } else if (term instanceof None none) {
      return new FilterStep(EmailFilterMatcher::nothing, none.count(), true, true);
    } else if (term instanceof InMailbox in) {
      return FilterStep.of((mail, text) -> MatchOutcome.of(mail.isIn(in.mailbox())));
    } else if (term instanceof InMailboxOtherThan other) {
      return FilterStep.of(
          (mail, text) ->
              MatchOutcome.of(
                  mail.mailboxes().stream().anyMatch(m -> !other.mailboxes().contains(m))));
    } else if (term instanceof ReceivedBefore before) {
      return FilterStep.of(
          (mail, text) -> MatchOutcome.of(mail.message().internalDate().isBefore(before.time())));
    } else if (term instanceof Smaller smaller) {
      return FilterStep.of((mail, text) -> MatchOutcome.of(mail.message().size() < smaller.size()));
    } else if (term instanceof HasKeyword has) {
      return FilterStep.of((mail, text) -> MatchOutcome.of(mail.hasKeyword(has.keyword())));
    } else if (term instanceof SomeInThread some) {
      return FilterStep.of(
          (mail, text) ->
              MatchOutcome.of(
                  threads.isInSome(mail.row().thread(), some.keyword(), some.isThere())));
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

  private static MatchOutcome nothing(VisibleEmail mail, EmailSearchText text) {
    throw new IllegalStateException("a filter operator is not a condition");
  }

  /**
   * What an index knows, and else another condition.
   *
   * @param isProof whether a mail that has the text there surely matches
   */
  private Condition setIndexResults(
      Set<TextField> where, String text, boolean isProof, Condition otherwise) {
    int number = sought.size();
    sought.add(new SearchTerm(where, text));
    return (mail, read) -> {
      MatchResult has =
          known.isEmpty() ? MatchResult.UNKNOWN : known.get(number).of(mail.row().id());
      return has == MatchResult.UNKNOWN || (has == MatchResult.YES && !isProof)
          ? otherwise.evaluate(mail, read)
          : MatchOutcome.of(has == MatchResult.YES);
    };
  }

  private Condition text(HasText term) {
    return setIndexResults(places(term.where()), term.text(), true, readText(term));
  }

  private static Set<TextField> places(EmailQueryFilter.TextLocation where) {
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

  /** Whether the texts of a mail that was read have something. */
  private interface TextCondition {
    boolean matches(VisibleEmail mail, EmailSearchText text);
  }

  private static Condition inText(TextCondition condition) {
    return (mail, text) ->
        text.isRead() ? MatchOutcome.of(condition.matches(mail, text)) : MatchOutcome.UNKNOWN;
  }

  /** In the content, unless the texts have it already. */
  private Condition inContent(SearchKey key, TextCondition earlier) {
    int place = tests.size();
    inContents.put(place, key);
    return (mail, text) -> {
      if (!text.isRead()) {
        return MatchOutcome.UNKNOWN;
      }
      if (earlier.matches(mail, text)) {
        return MatchOutcome.YES;
      }
      return Optional.ofNullable(found.get(place))
          .map(mails -> MatchOutcome.of(mails.contains(mail.row().id())))
          .orElse(MatchOutcome.UNKNOWN);
    };
  }

  /** What to ask an index of texts for. */
  List<SearchTerm> indexQueries() {
    return sought;
  }

  /** The index knows this of what was sought. */
  void setIndexResults(List<IndexMatches> answers) {
    known = answers;
  }

  /** What has to be looked for in contents, each with the number by which to tell of it. */
  Map<Integer, SearchKey> contentSearches() {
    return inContents;
  }

  /** Something was found in these contents, and in no others. */
  void setContentMatches(int number, Set<ContentId> mails) {
    found.put(number, mails);
  }

  /**
   * Whether a mail matches.
   *
   * @param text {@link EmailSearchText#UNREAD} as long as it was not read
   */
  MatchOutcome evaluate(VisibleEmail mail, EmailSearchText text) {
    int size = 0;
    for (FilterStep test : tests) {
      if (test.count() < 0) {
        stack[size++] = test.condition().evaluate(mail, text);
      } else {
        size -= test.count();
        MatchOutcome combined = combined(size, test.count(), test.isOfAny());
        stack[size++] = test.isNegated() ? combined.not() : combined;
      }
    }
    return stack[size - 1];
  }

  private MatchOutcome combined(int from, int count, boolean isOfAny) {
    MatchOutcome decisive = MatchOutcome.of(isOfAny);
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
