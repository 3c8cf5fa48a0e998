package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailSearchQuery.Order;
import dev.staffetta.model.EmailSearchQuery.SortProperty;
import dev.staffetta.ports.TextIndex.SortFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Sorts emails in the order that a query asks for (RFC 8621 4.4.2). */
final class EmailSorter {
  private static final Set<SortProperty> HEADER_SORT_PROPERTIES =
      EnumSet.of(SortProperty.FROM, SortProperty.TO, SortProperty.SUBJECT, SortProperty.SENT_AT);
  private static final SortFields NO_SORT_FIELDS = new SortFields("", "", "", OptionalLong.empty());

  /** Newest first; ties within a second are broken by id, so the order is stable. */
  private static final Comparator<EmailCandidate> NEWEST_FIRST =
      Comparator.comparingLong(EmailCandidate::receivedAt)
          .thenComparing(found -> found.mail().row().id())
          .reversed();

  private EmailSorter() {}

  /**
   * An email that matches or may match.
   *
   * @param text the search text, if loaded
   * @param heading the sort fields, if loaded
   * @param receivedAt in epoch seconds
   */
  record EmailCandidate(
      VisibleEmail mail,
      EmailSearchText text,
      SortFields heading,
      long receivedAt,
      boolean isCertain) {
    static EmailCandidate of(VisibleEmail mail, boolean isCertain) {
      long receivedAt = mail.message().internalDate().getEpochSecond();
      return new EmailCandidate(
          mail, EmailSearchText.UNREAD, NO_SORT_FIELDS, receivedAt, isCertain);
    }

    EmailCandidate with(EmailSearchText read, boolean isCertainNow) {
      return new EmailCandidate(mail, read, heading, receivedAt, isCertainNow);
    }

    EmailCandidate with(SortFields fields) {
      return new EmailCandidate(mail, text, fields, receivedAt, isCertain);
    }

    ContentId id() {
      return mail.row().id();
    }
  }

  /** Whether any sort criterion needs header fields. */
  static boolean needsHeadings(List<Order> orders) {
    return orders.stream().anyMatch(order -> HEADER_SORT_PROPERTIES.contains(order.by()));
  }

  static List<EmailCandidate> sorted(
      List<EmailCandidate> mails, List<Order> orders, ThreadKeywordCache threads) {
    List<EmailCandidate> sorted = new ArrayList<>(mails);
    Comparator<EmailCandidate> comparator = NEWEST_FIRST;
    for (int i = orders.size() - 1; i >= 0; i--) {
      Comparator<EmailCandidate> first = comparator(orders.get(i), threads);
      comparator =
          (orders.get(i).isAscending() ? first : first.reversed()).thenComparing(comparator);
    }
    sorted.sort(comparator);
    return sorted;
  }

  private static Comparator<EmailCandidate> comparator(Order order, ThreadKeywordCache threads) {
    String keyword = order.keyword();
    return switch (order.by()) {
      case RECEIVED_AT -> Comparator.comparingLong(EmailCandidate::receivedAt);
      case SIZE -> Comparator.comparingLong(found -> found.mail().message().size());
      case SENT_AT -> Comparator.comparingLong(f -> f.heading().sentAt().orElseGet(f::receivedAt));
      case FROM -> Comparator.comparing(f -> f.heading().from());
      case TO -> Comparator.comparing(f -> f.heading().to());
      case SUBJECT -> Comparator.comparing(f -> f.heading().subject());
      case KEYWORD -> Comparator.comparing(f -> f.mail().hasKeyword(keyword));
      case SOME_IN_THREAD_HAVE_KEYWORD ->
          Comparator.comparing(f -> threads.isInSome(f.mail().row().thread(), keyword, true));
      case ALL_IN_THREAD_HAVE_KEYWORD ->
          Comparator.comparing(f -> !threads.isInSome(f.mail().row().thread(), keyword, false));
    };
  }
}
