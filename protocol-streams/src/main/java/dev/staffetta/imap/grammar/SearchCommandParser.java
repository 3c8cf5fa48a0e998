package dev.staffetta.imap.grammar;

import dev.staffetta.config.Unicode;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchKey.AddressField;
import dev.staffetta.imap.search.SearchKey.DateComparison;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the arguments of a SEARCH: {@code CHARSET UTF-8 OR SEEN (FROM mrc SINCE 1-Feb-1994)} (RFC
 * 3501 9).
 */
final class SearchCommandParser {
  /** The maximum number of keys in a search, since each is evaluated for every message. */
  private static final int MAX_KEYS = 10_000;

  private static final Set<String> CHARSETS = Set.of("US-ASCII", "UTF-8");

  private SearchCommandParser() {}

  /** Parses the arguments of SEARCH. */
  static ImapCommand search(ImapTokenizer reader, boolean byUid) throws ImapSyntaxException {
    reader.space();
    SearchReturnOptions options = SearchReturnOptions.PLAIN;
    if (reader.takeWord("RETURN ")) {
      options = options(reader);
      reader.space();
    }
    boolean hasCharset = reader.takeWord("CHARSET ");
    if (hasCharset && !takeKnownCharset(reader)) {
      return new ImapCommand.UnknownCharset(options.isSaved());
    }
    return new ImapCommand.Search(byUid, options, hasCharset, keys(reader));
  }

  /**
   * Consumes a supported charset and a space. For an unsupported one, skips the rest of the command
   * and returns false.
   */
  static boolean takeKnownCharset(ImapTokenizer reader) throws ImapSyntaxException {
    if (CHARSETS.contains(Unicode.toUpperCase(reader.utf8Astring()))) {
      reader.space();
      return true;
    }
    reader.skipRest();
    return false;
  }

  /** Parses the search keys, up to the end of the command. */
  static SearchKey keys(ImapTokenizer reader) throws ImapSyntaxException {
    SearchKey keys = new NestedSearchKeyParser(reader).read();
    if (SearchKey.leafKeys(keys).size() > MAX_KEYS) {
      throw new ImapSyntaxException("a search may have at most " + MAX_KEYS + " keys");
    }
    return keys;
  }

  /** Parses the parenthesized return options. */
  static SearchReturnOptions options(ImapTokenizer reader) throws ImapSyntaxException {
    Set<SearchReturnOptions.ResultOption> resultOptions =
        EnumSet.noneOf(SearchReturnOptions.ResultOption.class);
    boolean isSaved = false;
    Optional<PartialRange> partial = Optional.empty();
    reader.expect('(');
    if (!reader.take(')')) {
      do {
        String name = reader.keyword();
        if (name.equals("SAVE")) {
          isSaved = true;
        } else if (name.equals("PARTIAL") && partial.isEmpty()) {
          reader.space();
          partial = Optional.of(PartialRange.read(reader));
        } else {
          resultOptions.add(option(name));
        }
      } while (reader.take(' '));
      reader.expect(')');
    }
    if (partial.isPresent() && resultOptions.contains(SearchReturnOptions.ResultOption.ALL)) {
      throw new ImapSyntaxException("ALL and PARTIAL are mutually exclusive (RFC 9394 3.1)");
    }
    if (resultOptions.isEmpty() && !isSaved && partial.isEmpty()) {
      // RFC 4731 3.1: an empty list means ALL.
      resultOptions.add(SearchReturnOptions.ResultOption.ALL);
    }
    return new SearchReturnOptions(true, isSaved, resultOptions, partial);
  }

  private static SearchReturnOptions.ResultOption option(String name) throws ImapSyntaxException {
    for (SearchReturnOptions.ResultOption option : SearchReturnOptions.ResultOption.values()) {
      if (option.name().equals(name)) {
        return option;
      }
    }
    throw new ImapSyntaxException("unknown SEARCH return option " + name);
  }

  /** Parses a leaf key whose name has already been read. */
  static SearchKey simpleKey(String name, ImapTokenizer reader) throws ImapSyntaxException {
    return switch (name) {
      // Every mailbox has save dates (RFC 8514 4.3).
      case "ALL", "SAVEDATESUPPORTED" -> SearchKey.ALL;
      case "ANSWERED" -> SearchKey.ANSWERED;
      case "DELETED" -> SearchKey.DELETED;
      case "DRAFT" -> SearchKey.DRAFT;
      case "FLAGGED" -> SearchKey.FLAGGED;
      case "SEEN" -> SearchKey.SEEN;
      case "UNANSWERED" -> SearchKey.UNANSWERED;
      case "UNDELETED" -> SearchKey.UNDELETED;
      case "UNDRAFT" -> SearchKey.UNDRAFT;
      case "UNFLAGGED" -> SearchKey.UNFLAGGED;
      case "UNSEEN" -> SearchKey.UNSEEN;
      case "NEW" -> SearchKey.NEW;
      case "OLD" -> SearchKey.OLD;
      case "RECENT" -> SearchKey.RECENT;
      default -> keyWithArguments(name, reader);
    };
  }

  private static SearchKey keyWithArguments(String name, ImapTokenizer reader)
      throws ImapSyntaxException {
    if (!reader.take(' ')) {
      throw new ImapSyntaxException("unknown SEARCH key " + name + ", or its argument is missing");
    }
    return switch (name) {
      case "KEYWORD" -> new SearchKey.Keyword(reader.atom());
      case "UNKEYWORD" -> new SearchKey.Not(new SearchKey.Keyword(reader.atom()));
      case "UID" ->
          reader.take('$') ? new SearchKey.Saved() : new SearchKey.Uids(reader.sequenceSet());
      case "MODSEQ" -> CondstoreParser.modseq(reader);
      case "EMAILID" -> new SearchKey.EmailId(reader.atom());
      case "THREADID" -> new SearchKey.ThreadId(reader.atom());
      case "LARGER" -> new SearchKey.Larger(reader.number());
      case "SMALLER" -> new SearchKey.Smaller(reader.number());
      case "BEFORE", "ON", "SINCE" ->
          new SearchKey.InternalDate(DateComparison.valueOf(name), ImapDateParser.date(reader));
      case "SAVEDBEFORE", "SAVEDON", "SAVEDSINCE" ->
          new SearchKey.SaveDate(
              DateComparison.valueOf(name.substring("SAVED".length())),
              ImapDateParser.date(reader));
      case "OLDER", "YOUNGER" -> new SearchKey.Age(name.equals("OLDER"), reader.number32(1));
      case "SENTBEFORE", "SENTON", "SENTSINCE" ->
          new SearchKey.SentDate(
              DateComparison.valueOf(name.substring("SENT".length())), ImapDateParser.date(reader));
      case "FROM", "TO", "CC", "BCC" ->
          new SearchKey.Address(AddressField.valueOf(name), reader.utf8Astring());
      case "SUBJECT" -> new SearchKey.Subject(reader.utf8Astring());
      case "BODY" -> new SearchKey.Body(reader.utf8Astring());
      case "TEXT" -> new SearchKey.Text(reader.utf8Astring());
      case "HEADER" -> {
        String field = reader.utf8Astring();
        reader.space();
        yield new SearchKey.Header(field, reader.utf8Astring());
      }
      default -> throw new ImapSyntaxException("unknown SEARCH key " + name);
    };
  }
}
