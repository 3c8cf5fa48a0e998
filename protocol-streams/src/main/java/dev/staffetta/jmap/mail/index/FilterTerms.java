package dev.staffetta.jmap.mail.index;

import dev.staffetta.ports.MailFilter.HasKeyword;
import dev.staffetta.ports.MailFilter.InMailbox;
import dev.staffetta.ports.MailFilter.InMailboxOtherThan;
import dev.staffetta.ports.MailFilter.SomeInThread;
import dev.staffetta.ports.MailFilter.Term;
import dev.staffetta.ports.MailQuery;
import dev.staffetta.ports.MailQuery.By;
import java.util.EnumSet;
import java.util.Set;

/** Determines which data a query depends on. */
final class FilterTerms {
  private static final Set<By> OF_THREADS =
      EnumSet.of(By.ALL_IN_THREAD_HAVE_KEYWORD, By.SOME_IN_THREAD_HAVE_KEYWORD);

  private static final Set<By> MAY_CHANGE =
      EnumSet.of(By.KEYWORD, By.ALL_IN_THREAD_HAVE_KEYWORD, By.SOME_IN_THREAD_HAVE_KEYWORD);

  private FilterTerms() {}

  /** Whether a mail's place in the list may depend on other mails of its thread. */
  static boolean isOfThreads(MailQuery query) {
    return query.filter().terms().stream().anyMatch(SomeInThread.class::isInstance)
        || query.orders().stream().anyMatch(order -> OF_THREADS.contains(order.by()));
  }

  /** Whether it looks only at what never changes of a mail (RFC 8620 5.6, upToId). */
  static boolean areFixed(MailQuery query) {
    return query.filter().terms().stream().noneMatch(FilterTerms::mayChange)
        && query.orders().stream().noneMatch(order -> MAY_CHANGE.contains(order.by()));
  }

  private static boolean mayChange(Term term) {
    return term instanceof InMailbox
        || term instanceof InMailboxOtherThan
        || term instanceof HasKeyword
        || term instanceof SomeInThread;
  }
}
