package dev.staffetta.model;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import java.util.Optional;

/**
 * A client's query for a list of emails (RFC 8621 4.4).
 *
 * @param orders by the first, then by the next; those that are the same in all, newest first
 * @param isCollapsed whether of each thread only the first is in the list
 */
@JsonTypeName("MailQuery")
public record EmailSearchQuery(EmailQueryFilter filter, List<Order> orders, boolean isCollapsed) {
  public EmailSearchQuery {
    orders = List.copyOf(orders);
  }

  /** What mails are ordered by (RFC 8621 4.4.2). */
  @JsonTypeName("MailQuery.By")
  public enum SortProperty {
    RECEIVED_AT,
    SENT_AT,
    SIZE,
    FROM,
    TO,
    SUBJECT,
    /** Those without the keyword first. */
    KEYWORD,
    ALL_IN_THREAD_HAVE_KEYWORD,
    SOME_IN_THREAD_HAVE_KEYWORD
  }

  /**
   * One order.
   *
   * @param keyword empty where it is by none
   */
  public record Order(SortProperty by, boolean isAscending, String keyword) {}

  /**
   * The part of the list that is wanted (RFC 8620 5.5).
   *
   * @param position of the first, from 0; negative: from the end
   * @param anchor a mail of the list, from which {@code offset} counts instead
   * @param most mails
   */
  public record Window(long position, Optional<ContentId> anchor, long offset, int most) {}
}
