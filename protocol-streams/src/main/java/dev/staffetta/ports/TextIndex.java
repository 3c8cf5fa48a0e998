package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The full-text index of an account's emails, which lets a search avoid reading most of them.
 * Contents are immutable, so an entry never goes stale. Contents that are not indexed must be
 * searched directly.
 */
public interface TextIndex {
  /** Knows no mail. */
  TextIndex EMPTY =
      new TextIndex() {
        @Override
        public void warmUp(AccountId account) {
          // Nothing ever gets ready here.
        }

        @Override
        public CompletionStage<List<IndexMatches>> find(AccountId account, List<SearchTerm> texts) {
          return CompletableFuture.completedStage(
              Collections.nCopies(texts.size(), mail -> MatchResult.UNKNOWN));
        }

        @Override
        public CompletionStage<List<Optional<SortFields>>> sortFields(
            AccountId account, List<ContentId> mails) {
          return CompletableFuture.completedStage(
              Collections.nCopies(mails.size(), Optional.empty()));
        }
      };

  /** Where a text may be. Accents are ignored, except in IMAP's SUBJECT, HEADER and BODY. */
  enum TextField {
    /** Names and addresses, as {@code name <address>}; the start of them, when they are many. */
    FROM,
    TO,
    CC,
    BCC,
    SUBJECT,
    /** Any field of the message's header or of a part's, as {@code name: value}. */
    HEADER,
    /** Texts of the body, and headers of messages in it (RFC 9051 6.4.4, BODY). */
    BODY,
    /** The subject, as JMAP searches it. */
    VISIBLE_SUBJECT,
    /** The body without markup, as JMAP searches it (RFC 8621 4.4.1). */
    VISIBLE_BODY,
    /** The file names of the parts. */
    FILE_NAME,
    /** Something can be downloaded; the text is empty. */
    ATTACHMENT
  }

  /**
   * A text that is looked for, in any case.
   *
   * @param where in any of these
   */
  record SearchTerm(Set<TextField> where, String text) {
    public SearchTerm {
      where = Set.copyOf(where);
    }
  }

  /** Whether a mail has a text. */
  enum MatchResult {
    YES,
    NO,
    /** It has to be read. */
    UNKNOWN
  }

  /** Which mails have a text. For any thread; quickest when asked in the order of ids. */
  interface IndexMatches {
    MatchResult of(ContentId mail);
  }

  /**
   * By what mails are ordered (RFC 8621 4.4.2), in any case.
   *
   * @param from name or address of the first
   * @param to the same
   * @param subject without what replies put before it
   * @param sentAt in seconds since 1970
   */
  record SortFields(String from, String to, String subject, OptionalLong sentAt) {}

  /** Somebody will probably search in this account's mails: it may begin to get ready. */
  void warmUp(AccountId account);

  /** Looks for some texts; in their order. */
  CompletionStage<List<IndexMatches>> find(AccountId account, List<SearchTerm> texts);

  /** The same, without starting to index an account that has no index. */
  default CompletionStage<List<IndexMatches>> findIfIndexed(
      AccountId account, List<SearchTerm> texts) {
    return find(account, texts);
  }

  /** The headings of mails in their order; empty for those that it does not know. */
  CompletionStage<List<Optional<SortFields>>> sortFields(AccountId account, List<ContentId> mails);
}
