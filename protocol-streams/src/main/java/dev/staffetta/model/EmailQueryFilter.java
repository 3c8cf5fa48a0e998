package dev.staffetta.model;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The filter of a query over an account's emails (RFC 8621 4.4.1).
 *
 * <p>Terms are in postfix order, so a filter is flat however deeply it was nested: {@code a b
 * All(2)} is "a and b".
 *
 * @param terms at the end there is one answer
 */
@JsonTypeName("MailFilter")
public record EmailQueryFilter(List<Term> terms) {
  /** Every mail. */
  public static final EmailQueryFilter MATCH_ALL = new EmailQueryFilter(List.of(new All(0)));

  public EmailQueryFilter {
    terms = List.copyOf(terms);
  }

  /** One condition, or what combines the answers before it. */
  public sealed interface Term {}

  /** Whether the last {@code count} answers are all yes. */
  public record All(int count) implements Term {}

  /** Whether any of the last {@code count} answers is yes. */
  public record Any(int count) implements Term {}

  /** Whether none of the last {@code count} answers is yes. */
  public record None(int count) implements Term {}

  /** Is in a mailbox, by its number. */
  public record InMailbox(long mailbox) implements Term {}

  /** Is in a mailbox that is none of these. */
  public record InMailboxOtherThan(Set<Long> mailboxes) implements Term {
    public InMailboxOtherThan {
      mailboxes = Set.copyOf(mailboxes);
    }
  }

  /** Was received before a time; at that time or later is its contrary. */
  public record ReceivedBefore(Instant time) implements Term {}

  /** Has fewer octets. */
  public record Smaller(long size) implements Term {}

  /** Has a keyword, as {@link dev.staffetta.ports.EmailIndex.Email#keywords} names it. */
  public record HasKeyword(String keyword) implements Term {}

  /** Some mail in its thread, perhaps itself, has a keyword, or lacks it. */
  public record SomeInThread(String keyword, boolean isThere) implements Term {}

  /** Has something to be downloaded. */
  public record HasAttachment() implements Term {}

  /** Has a text somewhere, ignoring case and accents. */
  public record HasText(TextLocation where, String text) implements Term {}

  /** Has a header field, with a text in it if one is given. */
  public record HasHeader(String name, Optional<String> text) implements Term {}

  /** Where a text may be. */
  @JsonTypeName("MailFilter.Where")
  public enum TextLocation {
    FROM,
    TO,
    CC,
    BCC,
    SUBJECT,
    /** In the visible text of the body, or in a file name. */
    BODY,
    FILE_NAME,
    /** In any of these. */
    ANYWHERE
  }
}
