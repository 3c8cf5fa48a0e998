package dev.staffetta.imap.search;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.model.SystemFlags;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A search key of SEARCH (RFC 9051 6.4.4, RFC 3501 6.4.4). Keys that negate or combine others are
 * built from those: UNSEEN is {@code NOT SEEN}, NEW is {@code (RECENT UNSEEN)}.
 */
public sealed interface SearchKey {
  SearchKey ALL = new All();
  SearchKey ANSWERED = new Flag(SystemFlags.ANSWERED);
  SearchKey DELETED = new Flag(SystemFlags.DELETED);
  SearchKey DRAFT = new Flag(SystemFlags.DRAFT);
  SearchKey FLAGGED = new Flag(SystemFlags.FLAGGED);
  SearchKey SEEN = new Flag(SystemFlags.SEEN);
  SearchKey UNANSWERED = new Not(ANSWERED);
  SearchKey UNDELETED = new Not(DELETED);
  SearchKey UNDRAFT = new Not(DRAFT);
  SearchKey UNFLAGGED = new Not(FLAGGED);
  SearchKey UNSEEN = new Not(SEEN);
  SearchKey RECENT = new Recent();
  SearchKey OLD = new Not(RECENT);
  SearchKey NEW = new And(List.of(RECENT, UNSEEN));

  /** Calls the visitor's method for this key. */
  <R> R accept(Visitor<R> visitor);

  /**
   * Returns all keys nested in a key except AND, OR and NOT themselves. Iterative, so any depth is
   * safe.
   */
  static List<SearchKey> leafKeys(SearchKey key) {
    List<SearchKey> leaves = new ArrayList<>();
    Deque<SearchKey> pending = new ArrayDeque<>(List.of(key));
    while (!pending.isEmpty()) {
      SearchKey next = pending.pop();
      if (next instanceof And and) {
        and.keys().forEach(pending::push);
      } else if (next instanceof Or or) {
        pending.push(or.left());
        pending.push(or.right());
      } else if (next instanceof Not not) {
        pending.push(not.key());
      } else {
        leaves.add(next);
      }
    }
    return leaves;
  }

  /** How a date is compared: by the day alone, without time and zone. */
  enum DateComparison {
    BEFORE,
    ON,
    /** On that day or later. */
    SINCE;

    /** Whether {@code date} satisfies this comparison with {@code day}. */
    public boolean holds(LocalDate date, LocalDate day) {
      return switch (this) {
        case BEFORE -> date.isBefore(day);
        case ON -> date.isEqual(day);
        case SINCE -> !date.isBefore(day);
      };
    }
  }

  /** A field of the envelope that holds addresses. */
  enum AddressField {
    FROM,
    TO,
    CC,
    BCC
  }

  /** Every message. */
  record All() implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.all(this);
    }
  }

  /** Matches if all keys match: keys in sequence, or in parentheses. */
  record And(List<SearchKey> keys) implements SearchKey {
    public And {
      keys = List.copyOf(keys);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.and(this);
    }
  }

  /** {@code OR left right}. */
  record Or(SearchKey left, SearchKey right) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.or(this);
    }
  }

  /** {@code NOT key}. */
  record Not(SearchKey key) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.not(this);
    }
  }

  /** Matches messages with a system flag, given as a bit of {@link SystemFlags}. */
  record Flag(long bit) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.flag(this);
    }
  }

  /** {@code KEYWORD name}; UNKEYWORD is its negation. Names are case-insensitive. */
  record Keyword(String name) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.keyword(this);
    }
  }

  /** Matches messages that are \Recent (RFC 3501 2.3.2). */
  record Recent() implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.recent(this);
    }
  }

  /** A sequence set: messages with these sequence numbers. */
  record Numbers(SequenceSet numbers) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.numbers(this);
    }
  }

  /** {@code UID set}. */
  record Uids(SequenceSet uids) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.uids(this);
    }
  }

  /** {@code $}: what the last SEARCH saved (RFC 5182 2.1). */
  record Saved() implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.saved(this);
    }
  }

  /** {@code MODSEQ value} (RFC 7162 3.1.5): changed at this modseq or later. */
  record Modseq(long atLeast) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.modseq(this);
    }
  }

  /** {@code EMAILID id} (RFC 8474 6). */
  record EmailId(String id) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.emailId(this);
    }
  }

  /** {@code THREADID id} (RFC 8474 6). */
  record ThreadId(String id) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.threadId(this);
    }
  }

  /** {@code LARGER n}, in octets. */
  record Larger(long size) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.larger(this);
    }
  }

  /** {@code SMALLER n}, in octets. */
  record Smaller(long size) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.smaller(this);
    }
  }

  /** {@code BEFORE}, {@code ON}, {@code SINCE}: the internal date, in UTC as FETCH shows it. */
  record InternalDate(DateComparison when, LocalDate day) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.internalDate(this);
    }
  }

  /** {@code SAVEDBEFORE}, {@code SAVEDON}, {@code SAVEDSINCE} (RFC 8514 4.3), in UTC. */
  record SaveDate(DateComparison when, LocalDate day) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.saveDate(this);
    }
  }

  /**
   * {@code OLDER n} and {@code YOUNGER n} (RFC 5032): received at least, or at most, n seconds ago.
   */
  record Age(boolean isOlder, long seconds) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.age(this);
    }
  }

  /** {@code SENTBEFORE}, {@code SENTON}, {@code SENTSINCE}: the day that the Date field names. */
  record SentDate(DateComparison when, LocalDate day) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.sentDate(this);
    }
  }

  /** {@code FROM}, {@code TO}, {@code CC}, {@code BCC}: text in an address of that field. */
  record Address(AddressField field, String text) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.address(this);
    }
  }

  /** {@code SUBJECT text}. */
  record Subject(String text) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.subject(this);
    }
  }

  /** {@code HEADER name text}; an empty text matches any message that has the field. */
  record Header(String name, String text) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.header(this);
    }
  }

  /** {@code BODY text}. */
  record Body(String text) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.body(this);
    }
  }

  /**
   * Not an IMAP key: JMAP's search in the body as the user sees it, without markup and accents (RFC
   * 8621 4.4.1).
   */
  record VisibleBody(String text) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visibleBody(this);
    }
  }

  /** {@code TEXT text}: in the header or the body. */
  record Text(String text) implements SearchKey {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.text(this);
    }
  }

  /** A visitor with one method for each kind of key. */
  interface Visitor<R> {
    R all(All key);

    R and(And key);

    R or(Or key);

    R not(Not key);

    R flag(Flag key);

    R keyword(Keyword key);

    R recent(Recent key);

    R numbers(Numbers key);

    R uids(Uids key);

    R saved(Saved key);

    R modseq(Modseq key);

    R emailId(EmailId key);

    R threadId(ThreadId key);

    R larger(Larger key);

    R smaller(Smaller key);

    R internalDate(InternalDate key);

    R saveDate(SaveDate key);

    R age(Age key);

    R sentDate(SentDate key);

    R address(Address key);

    R subject(Subject key);

    R header(Header key);

    R body(Body key);

    R visibleBody(VisibleBody key);

    R text(Text key);
  }
}
