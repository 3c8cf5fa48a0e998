package dev.staffetta.jmap.mail.index;

import dev.staffetta.imap.search.CaseFold;
import dev.staffetta.imap.search.SearchAnswer;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailFilter;
import dev.staffetta.ports.MailFilter.All;
import dev.staffetta.ports.MailFilter.Any;
import dev.staffetta.ports.MailFilter.HasAttachment;
import dev.staffetta.ports.MailFilter.HasHeader;
import dev.staffetta.ports.MailFilter.HasKeyword;
import dev.staffetta.ports.MailFilter.HasText;
import dev.staffetta.ports.MailFilter.InMailbox;
import dev.staffetta.ports.MailFilter.InMailboxOtherThan;
import dev.staffetta.ports.MailFilter.None;
import dev.staffetta.ports.MailFilter.ReceivedBefore;
import dev.staffetta.ports.MailFilter.Smaller;
import dev.staffetta.ports.MailFilter.SomeInThread;
import dev.staffetta.ports.MailFilter.Term;
import dev.staffetta.ports.TextIndex.Found;
import dev.staffetta.ports.TextIndex.Has;
import dev.staffetta.ports.TextIndex.Sought;
import dev.staffetta.ports.TextIndex.Where;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A compiled query filter. Each condition reads no more than it needs: the mailboxes and the text
 * index, then the email's {@link MailText}, then its content. Used by one thread at a time, for one
 * query.
 */
final class Matching {
  private final List<Test> tests = new ArrayList<>();

  /** What an index may know before anything is read, and what it does know. */
  private final List<Sought> sought = new ArrayList<>();

  private List<Found> known = List.of();

  /** What must be looked for in contents, by the place of its term. */
  private final Map<Integer, SearchKey> inContents = new HashMap<>();

  /** In which contents it was found. */
  private final Map<Integer, Set<ContentId>> found = new HashMap<>();

  private final SearchAnswer[] stack;

  /** One term: a condition, or how many answers before it it combines, and how. */
  private record Test(Condition condition, int count, boolean isOfAny, boolean isNegated) {
    static Test of(Condition condition) {
      return new Test(condition, -1, false, false);
    }
  }

  /** Whether a mail meets it, as far as it is known. */
  private interface Condition {
    SearchAnswer of(SeenMail mail, MailText text);
  }

  Matching(MailFilter filter, ThreadKeywords threads) {
    for (Term term : filter.terms()) {
      tests.add(test(term, threads));
    }
    this.stack = new SearchAnswer[tests.size() + 1];
  }

  private Test test(Term term, ThreadKeywords threads) {
    if (term instanceof All all) {
      return new Test(Matching::nothing, all.count(), false, false);
    } else if (term instanceof Any any) {
      return new Test(Matching::nothing, any.count(), true, false);
    } else if (term instanceof None none) {
      return new Test(Matching::nothing, none.count(), true, true);
    } else if (term instanceof InMailbox in) {
      return Test.of((mail, text) -> SearchAnswer.of(mail.isIn(in.mailbox())));
    } else if (term instanceof InMailboxOtherThan other) {
      return Test.of(
          (mail, text) ->
              SearchAnswer.of(
                  mail.mailboxes().stream().anyMatch(m -> !other.mailboxes().contains(m))));
    } else if (term instanceof ReceivedBefore before) {
      return Test.of(
          (mail, text) -> SearchAnswer.of(mail.message().internalDate().isBefore(before.time())));
    } else if (term instanceof Smaller smaller) {
      return Test.of((mail, text) -> SearchAnswer.of(mail.message().size() < smaller.size()));
    } else if (term instanceof HasKeyword has) {
      return Test.of((mail, text) -> SearchAnswer.of(mail.hasKeyword(has.keyword())));
    } else if (term instanceof SomeInThread some) {
      return Test.of(
          (mail, text) ->
              SearchAnswer.of(
                  threads.isInSome(mail.row().thread(), some.keyword(), some.isThere())));
    } else if (term instanceof HasAttachment) {
      return Test.of(
          known(
              Set.of(Where.ATTACHMENT),
              "",
              true,
              (mail, text) ->
                  text.isRead() ? SearchAnswer.of(text.hasAttachment()) : SearchAnswer.UNKNOWN));
    } else if (term instanceof HasHeader header) {
      String wanted = header.text().orElse("");
      Condition read =
          inContent(new SearchKey.Header(header.name(), wanted), (mail, text) -> false);
      return Test.of(
          known(
              Set.of(Where.HEADER),
              header.name(),
              false,
              known(Set.of(Where.HEADER), wanted, false, read)));
    }
    return Test.of(text((HasText) term));
  }

  private static SearchAnswer nothing(SeenMail mail, MailText text) {
    throw new IllegalStateException("a term that combines others is no condition");
  }

  /**
   * What an index knows, and else another condition.
   *
   * @param isProof whether a mail that has the text there surely matches
   */
  private Condition known(Set<Where> where, String text, boolean isProof, Condition otherwise) {
    int number = sought.size();
    sought.add(new Sought(where, text));
    return (mail, read) -> {
      Has has = known.isEmpty() ? Has.UNKNOWN : known.get(number).of(mail.row().id());
      return has == Has.UNKNOWN || (has == Has.YES && !isProof)
          ? otherwise.of(mail, read)
          : SearchAnswer.of(has == Has.YES);
    };
  }

  private Condition text(HasText term) {
    return known(places(term.where()), term.text(), true, readText(term));
  }

  private static Set<Where> places(MailFilter.Where where) {
    return switch (where) {
      case FROM -> Set.of(Where.FROM);
      case TO -> Set.of(Where.TO);
      case CC -> Set.of(Where.CC);
      case BCC -> Set.of(Where.BCC);
      case SUBJECT -> Set.of(Where.SUBJECT);
      case BODY -> Set.of(Where.BODY);
      case ANYWHERE -> Set.of(Where.FROM, Where.TO, Where.CC, Where.BCC, Where.SUBJECT, Where.BODY);
    };
  }

  private Condition readText(HasText term) {
    String wanted = CaseFold.fold(term.text());
    return switch (term.where()) {
      case FROM -> inText((mail, text) -> text.from().contains(wanted));
      case TO -> inText((mail, text) -> text.to().contains(wanted));
      case CC -> inText((mail, text) -> text.cc().contains(wanted));
      case BCC -> inText((mail, text) -> text.bcc().contains(wanted));
      case SUBJECT -> inText((mail, text) -> text.subject().contains(wanted));
      case BODY -> inContent(new SearchKey.Body(term.text()), (mail, text) -> false);
      case ANYWHERE ->
          inContent(new SearchKey.Body(term.text()), (mail, text) -> text.isAnywhere(wanted));
    };
  }

  /** Whether the texts of a mail that was read have something. */
  private interface TextCondition {
    boolean of(SeenMail mail, MailText text);
  }

  private static Condition inText(TextCondition condition) {
    return (mail, text) ->
        text.isRead() ? SearchAnswer.of(condition.of(mail, text)) : SearchAnswer.UNKNOWN;
  }

  /** In the content, unless the texts have it already. */
  private Condition inContent(SearchKey key, TextCondition earlier) {
    int place = tests.size();
    inContents.put(place, key);
    return (mail, text) -> {
      if (!text.isRead()) {
        return SearchAnswer.UNKNOWN;
      }
      if (earlier.of(mail, text)) {
        return SearchAnswer.YES;
      }
      return Optional.ofNullable(found.get(place))
          .map(mails -> SearchAnswer.of(mails.contains(mail.row().id())))
          .orElse(SearchAnswer.UNKNOWN);
    };
  }

  /** What to ask an index of texts for. */
  List<Sought> sought() {
    return sought;
  }

  /** The index knows this of what was sought. */
  void known(List<Found> answers) {
    known = answers;
  }

  /** What has to be looked for in contents, each with the number by which to tell of it. */
  Map<Integer, SearchKey> inContents() {
    return inContents;
  }

  /** Something was found in these contents, and in no others. */
  void found(int number, Set<ContentId> mails) {
    found.put(number, mails);
  }

  /**
   * Whether a mail matches.
   *
   * @param text {@link MailText#UNREAD} as long as it was not read
   */
  SearchAnswer of(SeenMail mail, MailText text) {
    int size = 0;
    for (Test test : tests) {
      if (test.count() < 0) {
        stack[size++] = test.condition().of(mail, text);
      } else {
        size -= test.count();
        SearchAnswer combined = combined(size, test.count(), test.isOfAny());
        stack[size++] = test.isNegated() ? combined.not() : combined;
      }
    }
    return stack[size - 1];
  }

  private SearchAnswer combined(int from, int count, boolean isOfAny) {
    SearchAnswer decisive = SearchAnswer.of(isOfAny);
    SearchAnswer combined = decisive.not();
    for (int i = from; i < from + count; i++) {
      if (stack[i] == decisive) {
        return decisive;
      }
      combined = stack[i] == SearchAnswer.UNKNOWN ? SearchAnswer.UNKNOWN : combined;
    }
    return combined;
  }
}
