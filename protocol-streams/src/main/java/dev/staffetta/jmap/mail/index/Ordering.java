package dev.staffetta.jmap.mail.index;

import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailQuery.By;
import dev.staffetta.ports.MailQuery.Order;
import dev.staffetta.ports.TextIndex.Heading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Sorts emails in the order that a query asks for (RFC 8621 4.4.2). */
final class Ordering {
  private static final Set<By> OF_HEADING = EnumSet.of(By.FROM, By.TO, By.SUBJECT, By.SENT_AT);
  private static final Heading NO_HEADING = new Heading("", "", "", OptionalLong.empty());

  /** The newest first, and of those that came in the same second one order for ever. */
  private static final Comparator<Found> NEWEST_FIRST =
      Comparator.comparingLong(Found::receivedAt)
          .thenComparing(found -> found.mail().row().id())
          .reversed();

  private Ordering() {}

  /**
   * A mail that was found, or may be.
   *
   * @param text if it was read
   * @param heading if it was asked for
   * @param receivedAt in seconds since 1970
   */
  record Found(SeenMail mail, MailText text, Heading heading, long receivedAt, boolean isCertain) {
    static Found of(SeenMail mail, boolean isCertain) {
      long receivedAt = mail.message().internalDate().getEpochSecond();
      return new Found(mail, MailText.UNREAD, NO_HEADING, receivedAt, isCertain);
    }

    Found with(MailText read, boolean isCertainNow) {
      return new Found(mail, read, heading, receivedAt, isCertainNow);
    }

    Found with(Heading known) {
      return new Found(mail, text, known, receivedAt, isCertain);
    }

    ContentId id() {
      return mail.row().id();
    }
  }

  /** Whether an order looks at headings. */
  static boolean needsHeadings(List<Order> orders) {
    return orders.stream().anyMatch(order -> OF_HEADING.contains(order.by()));
  }

  static List<Found> sorted(List<Found> mails, List<Order> orders, ThreadKeywords threads) {
    List<Found> sorted = new ArrayList<>(mails);
    Comparator<Found> comparator = NEWEST_FIRST;
    for (int i = orders.size() - 1; i >= 0; i--) {
      Comparator<Found> first = comparator(orders.get(i), threads);
      comparator =
          (orders.get(i).isAscending() ? first : first.reversed()).thenComparing(comparator);
    }
    sorted.sort(comparator);
    return sorted;
  }

  private static Comparator<Found> comparator(Order order, ThreadKeywords threads) {
    String keyword = order.keyword();
    return switch (order.by()) {
      case RECEIVED_AT -> Comparator.comparingLong(Found::receivedAt);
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
