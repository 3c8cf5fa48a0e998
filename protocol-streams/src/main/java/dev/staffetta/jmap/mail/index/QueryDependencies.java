package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.EmailQueryFilter.HasKeyword;
import dev.staffetta.model.EmailQueryFilter.InMailbox;
import dev.staffetta.model.EmailQueryFilter.InMailboxOtherThan;
import dev.staffetta.model.EmailQueryFilter.SomeInThread;
import dev.staffetta.model.EmailQueryFilter.Term;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.EmailSearchQuery.SortProperty;
import java.util.EnumSet;
import java.util.Set;

/** Determines which data a query depends on. */
final class QueryDependencies {
  private static final Set<SortProperty> THREAD_SORTS =
      EnumSet.of(SortProperty.ALL_IN_THREAD_HAVE_KEYWORD, SortProperty.SOME_IN_THREAD_HAVE_KEYWORD);

  private static final Set<SortProperty> MUTABLE_SORTS =
      EnumSet.of(
          SortProperty.KEYWORD,
          SortProperty.ALL_IN_THREAD_HAVE_KEYWORD,
          SortProperty.SOME_IN_THREAD_HAVE_KEYWORD);

  private QueryDependencies() {}

  /**
   * Whether an email's membership or position in the result may depend on other emails in its
   * thread.
   */
  static boolean dependsOnThreads(EmailSearchQuery query) {
    return query.filter().terms().stream().anyMatch(SomeInThread.class::isInstance)
        || query.orders().stream().anyMatch(order -> THREAD_SORTS.contains(order.by()));
  }

  /** Whether the query uses only immutable email properties (RFC 8620 5.6, upToId). */
  static boolean isImmutable(EmailSearchQuery query) {
    return query.filter().terms().stream().noneMatch(QueryDependencies::mayChange)
        && query.orders().stream().noneMatch(order -> MUTABLE_SORTS.contains(order.by()));
  }

  private static boolean mayChange(Term term) {
    return term instanceof InMailbox
        || term instanceof InMailboxOtherThan
        || term instanceof HasKeyword
        || term instanceof SomeInThread;
  }
}
