package dev.staffetta.imap.search;

import com.google.common.base.Preconditions;
import dev.staffetta.config.Unicode;
import dev.staffetta.core.mime.DateFieldParser;
import dev.staffetta.core.mime.MessageSummary;
import dev.staffetta.core.model.ContentId;
import dev.staffetta.core.model.Message;
import dev.staffetta.core.model.UidSet;
import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.search.ContentSearchString.Scope;
import dev.staffetta.imap.search.SearchKey.AddressField;
import dev.staffetta.imap.search.SearchKey.DateComparison;
import dev.staffetta.ports.TextIndex;
import dev.staffetta.ports.TextIndex.IndexMatches;
import dev.staffetta.ports.TextIndex.MatchResult;
import dev.staffetta.ports.TextIndex.SearchTerm;
import dev.staffetta.ports.cache.HeaderCache;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * A compiled SEARCH: its keys as one {@link CompiledSearchTerm}, and the strings that must be
 * searched for in message contents. Each key reads no more than it needs: the message table, the
 * summary, or the content.
 */
final class SearchPlan {
  private static final int KEYS_PER_WEIGHT_UNIT = 16;

  /**
   * Building the index reads every message of the account. A search of at most this many subjects
   * does not trigger a build: they are quick to read, and cached afterwards.
   */
  private static final int MAX_UNINDEXED_ENVELOPES = 50_000;

  private static final Set<TextIndex.TextField> HEADER_INDEX_FIELDS =
      Set.of(TextIndex.TextField.HEADER);

  private final SearchRequest request;
  private final HeaderCache headerCache;
  private final Map<EnvelopeText, HeaderCache.Column<String>> columns =
      new EnumMap<>(EnvelopeText.class);
  private final List<ContentSearchString> contentStrings = new ArrayList<>();

  /** The terms that the text index may be able to answer without reading messages. */
  private final List<SearchTerm> indexTerms = new ArrayList<>();

  /** The text index's matches for each indexable term; empty until it has been queried. */
  private List<IndexMatches> indexMatches = List.of();

  /** The request for the rows that are being searched, to which sequence numbers here refer. */
  private SearchRequest window;

  private final CompiledSearchTerm rootTerm;
  private final int weight;

  SearchPlan(SearchRequest request, HeaderCache headerCache) {
    this.request = request;
    this.window = request;
    this.headerCache = headerCache;
    this.rootTerm = compile(request.key());
    this.weight = 1 + SearchKey.leafKeys(request.key()).size() / KEYS_PER_WEIGHT_UNIT;
  }

  /** Whether the search has any term that the text index may answer. */
  boolean canUseIndex() {
    return !indexTerms.isEmpty();
  }

  /** Continues with other rows of the table, once the previous ones are decided. */
  void moveTo(SearchRequest nextWindow) {
    window = nextWindow;
    indexMatches = List.of();
  }

  /**
   * Queries the index for all indexable terms, among some messages of the window.
   *
   * @param searchSize how many messages the whole search would read without the index
   */
  CompletionStage<Void> queryIndex(TextIndex index, BitSet sequenceNumbers, int searchSize) {
    if (!contentStrings.isEmpty() || searchSize > MAX_UNINDEXED_ENVELOPES) {
      index.warmUp(request.account());
    }
    return index
        .findAmong(
            request.account(),
            () ->
                sequenceNumbers.stream()
                    .mapToObj(number -> window.table().get(number).content())
                    .iterator(),
            indexTerms)
        .thenAccept(matches -> indexMatches = matches);
  }

  /** The strings to search for in message contents. */
  List<ContentSearchString> texts() {
    return contentStrings;
  }

  /**
   * The cost of evaluating one message, relative to a search with few keys. Batches shrink by this
   * factor, so that a search does not hold its thread for long.
   */
  int weight() {
    return weight;
  }

  /** Creates a candidate from a table row and, if loaded, its summary. */
  SearchCandidate candidate(int sequenceNumber, Optional<MessageSummary> summary) {
    return new SearchCandidate(
        sequenceNumber, window.table().get(sequenceNumber), summary, contentStrings.size());
  }

  /** Whether a message matches, given the data loaded for it so far. */
  MatchOutcome evaluate(SearchCandidate candidate) {
    return rootTerm.evaluate(candidate);
  }

  /** The cache columns of the envelope fields that the search uses, in a fixed order. */
  Collection<HeaderCache.Column<String>> columns() {
    return columns.values();
  }

  /** The positions, from 1, of those messages that match a key that needs only the table. */
  BitSet matchInTable(SearchKey key, List<Integer> sequenceNumbers) {
    CompiledSearchTerm term = compile(key);
    BitSet positions = new BitSet();
    for (int i = 0; i < sequenceNumbers.size(); i++) {
      MatchOutcome outcome = term.evaluate(candidate(sequenceNumbers.get(i), Optional.empty()));
      Preconditions.checkArgument(
          outcome != MatchOutcome.UNKNOWN, "%s needs the content", key.getClass());
      positions.set(i + 1, outcome == MatchOutcome.YES);
    }
    return positions;
  }

  private static CompiledSearchTerm ofTable(Predicate<Message> matches) {
    return candidate -> MatchOutcome.of(matches.test(candidate.message()));
  }

  /**
   * Matches an envelope field from the header cache, or else from the summary. A message without
   * the field does not match.
   */
  private CompiledSearchTerm ofEnvelope(EnvelopeText field, Predicate<String> matches) {
    HeaderCache.Column<String> column =
        columns.computeIfAbsent(field, first -> field.column(headerCache, request.account()));
    return candidate -> {
      ContentId content = candidate.message().content();
      Optional<String> cached = column.get(content);
      if (cached.isEmpty() && candidate.summary().isEmpty()) {
        return MatchOutcome.UNKNOWN;
      }
      String value =
          cached.isPresent()
              ? cached.get()
              : column.put(content, field.of(candidate.summary().get()));
      return MatchOutcome.of(!value.equals(EnvelopeText.ABSENT) && matches.test(value));
    };
  }

  private CompiledSearchTerm ofContent(Scope scope, String field, String text) {
    ContentSearchString wanted = ContentSearchString.of(contentStrings.size(), scope, field, text);
    contentStrings.add(wanted);
    return candidate -> candidate.match(wanted);
  }

  /**
   * Answers from the text index where possible, and otherwise from a fallback term.
   *
   * @param isConclusive whether a hit in the index guarantees a match
   */
  private CompiledSearchTerm viaIndex(
      Set<TextIndex.TextField> fields,
      String text,
      boolean isConclusive,
      CompiledSearchTerm fallback) {
    int number = indexTerms.size();
    indexTerms.add(new SearchTerm(fields, text));
    return candidate -> {
      MatchResult indexed =
          indexMatches.isEmpty()
              ? MatchResult.UNKNOWN
              : indexMatches.get(number).of(candidate.message().content());
      return indexed == MatchResult.UNKNOWN || (indexed == MatchResult.YES && !isConclusive)
          ? fallback.evaluate(candidate)
          : MatchOutcome.of(indexed == MatchResult.YES);
    };
  }

  private CompiledSearchTerm compile(SearchKey any) {
    return switch (any) {
      case SearchKey.All _ -> candidate -> MatchOutcome.YES;
      case SearchKey.And _, SearchKey.Or _, SearchKey.Not _ -> combined(any);
      case SearchKey.Flag key -> ofTable(message -> (message.flags() & key.bit()) != 0);
      case SearchKey.Keyword key -> ofTable(message -> message.keywords().contains(key.name()));
      case SearchKey.Recent _ -> ofTable(message -> request.recent().contains(message.uid()));
      case SearchKey.Numbers key -> among(request.uidsOf(key));
      case SearchKey.Uids key -> among(key.uids().uids(request.table()));
      case SearchKey.Saved _ -> among(request.saved());
      case SearchKey.Modseq key -> ofTable(message -> message.modseq() >= key.atLeast());
      case SearchKey.EmailId key ->
          ofTable(message -> ImapObjectIds.of(message.content()).equals(key.id()));
      case SearchKey.ThreadId key ->
          ofTable(
              message ->
                  window.threads().getOrDefault(key.id(), Set.of()).contains(message.content()));
      case SearchKey.Larger key -> ofTable(message -> message.size() > key.size());
      case SearchKey.Smaller key -> ofTable(message -> message.size() < key.size());
      case SearchKey.InternalDate key -> internalDate(key);
      case SearchKey.SaveDate key ->
          ofTable(
              message ->
                  key.when()
                      .holds(LocalDate.ofInstant(message.saveDate(), ZoneOffset.UTC), key.day()));
      case SearchKey.Age key -> age(key);
      case SearchKey.SentDate key -> sentDate(key);
      case SearchKey.Address key -> address(key);
      case SearchKey.Subject key -> subject(key);
      case SearchKey.Header key -> header(key);
      case SearchKey.Body key -> body(key);
      case SearchKey.VisibleBody key -> visibleBody(key);
      case SearchKey.Text key -> text(key);
    };
  }

  private CompiledSearchTerm combined(SearchKey key) {
    return new CompositeSearchTerm<SearchCandidate>(key, simple -> compile(simple)::evaluate)
        ::evaluate;
  }

  private static CompiledSearchTerm among(UidSet uids) {
    return ofTable(message -> uids.contains(message.uid()));
  }

  private CompiledSearchTerm internalDate(SearchKey.InternalDate key) {
    return ofTable(
        message -> {
          LocalDate date = LocalDate.ofInstant(message.internalDate(), ZoneOffset.UTC);
          return key.when().holds(date, key.day());
        });
  }

  private CompiledSearchTerm age(SearchKey.Age key) {
    Instant cutoff = request.now().minusSeconds(key.seconds());
    return ofTable(
        message ->
            key.isOlder()
                ? !message.internalDate().isAfter(cutoff)
                : !message.internalDate().isBefore(cutoff));
  }

  private CompiledSearchTerm sentDate(SearchKey.SentDate key) {
    DateComparison comparison = key.when();
    return ofEnvelope(
        EnvelopeText.DATE,
        date -> DateFieldParser.day(date).filter(d -> comparison.holds(d, key.day())).isPresent());
  }

  private CompiledSearchTerm address(SearchKey.Address key) {
    SubstringMatcher needle = new SubstringMatcher(key.text());
    return ofEnvelope(field(key.field()), needle::isInFolded);
  }

  private static EnvelopeText field(AddressField field) {
    return switch (field) {
      case FROM -> EnvelopeText.FROM;
      case TO -> EnvelopeText.TO;
      case CC -> EnvelopeText.CC;
      case BCC -> EnvelopeText.BCC;
    };
  }

  private CompiledSearchTerm subject(SearchKey.Subject key) {
    SubstringMatcher needle = new SubstringMatcher(key.text());
    CompiledSearchTerm read = ofEnvelope(EnvelopeText.SUBJECT, needle::isInFolded);
    return needle.isEmpty()
        ? read
        : viaIndex(Set.of(TextIndex.TextField.SUBJECT), key.text(), true, read);
  }

  private CompiledSearchTerm header(SearchKey.Header key) {
    String name = Unicode.toLowerCase(key.name());
    SubstringMatcher needle = new SubstringMatcher(key.text());
    // The fields that clients search most are in the summary (RFC 5322 3.6: at most one of each).
    return switch (name) {
      case "message-id" -> ofEnvelope(EnvelopeText.MESSAGE_ID, needle::isInFolded);
      case "in-reply-to" -> ofEnvelope(EnvelopeText.IN_REPLY_TO, needle::isInFolded);
      default ->
          viaIndex(
              HEADER_INDEX_FIELDS,
              name,
              false,
              viaIndex(
                  HEADER_INDEX_FIELDS,
                  key.text(),
                  false,
                  ofContent(Scope.FIELD, name, key.text())));
    };
  }

  private CompiledSearchTerm body(SearchKey.Body key) {
    return key.text().isEmpty()
        ? compile(SearchKey.ALL)
        : viaIndex(
            Set.of(TextIndex.TextField.BODY),
            key.text(),
            true,
            ofContent(Scope.BODY, "", key.text()));
  }

  private CompiledSearchTerm visibleBody(SearchKey.VisibleBody key) {
    return AccentFolder.fold(key.text()).isEmpty()
        ? compile(SearchKey.ALL)
        : viaIndex(
            Set.of(TextIndex.TextField.VISIBLE_BODY),
            key.text(),
            true,
            ofContent(Scope.VISIBLE_BODY, "", key.text()));
  }

  private CompiledSearchTerm text(SearchKey.Text key) {
    return key.text().isEmpty()
        ? compile(SearchKey.ALL)
        : viaIndex(
            Set.of(TextIndex.TextField.HEADER, TextIndex.TextField.BODY),
            key.text(),
            true,
            ofContent(Scope.ANYWHERE, "", key.text()));
  }
}
