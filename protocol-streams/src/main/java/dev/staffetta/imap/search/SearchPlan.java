package dev.staffetta.imap.search;

import dev.staffetta.config.Unicode;
import dev.staffetta.imap.ObjectIds;
import dev.staffetta.imap.search.ContentText.Where;
import dev.staffetta.imap.search.SearchKey.AddressField;
import dev.staffetta.imap.search.SearchKey.When;
import dev.staffetta.mime.Address;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.MessageDate;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.TextIndex;
import dev.staffetta.ports.TextIndex.Found;
import dev.staffetta.ports.TextIndex.Has;
import dev.staffetta.ports.TextIndex.Sought;
import dev.staffetta.ports.UidSet;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A compiled SEARCH: its keys as one {@link Term}, and the strings that must be searched for in
 * message contents. Each key reads no more than it needs: the message table, the summary, or the
 * content.
 */
final class SearchPlan {
  private static final int FEW_KEYS = 16;
  private static final Set<TextIndex.Where> HEADERS = Set.of(TextIndex.Where.HEADER);

  private final SearchRequest request;
  private final List<ContentText> texts = new ArrayList<>();

  /** What an index may know before anything is read. */
  private final List<Sought> sought = new ArrayList<>();

  /** What it knows, once it was asked. */
  private List<Found> found = List.of();

  private final Term term;
  private final int weight;

  SearchPlan(SearchRequest request) {
    this.request = request;
    this.term = request.key().accept(new Compiler());
    this.weight = 1 + SearchKey.simple(request.key()).size() / FEW_KEYS;
  }

  /** Whether an index may know something. */
  boolean mayAsk() {
    return !sought.isEmpty();
  }

  /** Asks an index for all that it may know. */
  CompletionStage<Void> ask(TextIndex index) {
    return index.find(request.account(), sought).thenAccept(known -> found = known);
  }

  /** Texts to be looked for in contents. */
  List<ContentText> texts() {
    return texts;
  }

  /**
   * How many times the work of a search for a few keys it is to look at a message. So many fewer
   * are looked at in one go, in which others wait for the thread.
   */
  int weight() {
    return weight;
  }

  /** A message of the table, of which nothing but its row and its summary is known yet. */
  Candidate candidate(int sequenceNumber, Optional<MessageSummary> summary) {
    return new Candidate(
        sequenceNumber, request.table().get(sequenceNumber), summary, texts.size());
  }

  /** Whether a message matches, by what is known of it. */
  SearchAnswer answer(Candidate candidate) {
    return term.of(candidate);
  }

  private static Term ofTable(Predicate<Message> matches) {
    return candidate -> SearchAnswer.of(matches.test(candidate.message()));
  }

  private static Term ofEnvelope(Predicate<MessageEnvelope> matches) {
    return candidate ->
        candidate
            .summary()
            .map(summary -> SearchAnswer.of(matches.test(summary.envelope())))
            .orElse(SearchAnswer.UNKNOWN);
  }

  private Term ofContent(Where where, String field, String text) {
    ContentText wanted = new ContentText(texts.size(), where, field, new Needle(text));
    texts.add(wanted);
    return candidate -> candidate.answer(wanted);
  }

  /**
   * What an index knows, and else another term.
   *
   * @param isProof whether who has the text there surely matches
   */
  private Term known(Set<TextIndex.Where> where, String text, boolean isProof, Term otherwise) {
    int number = sought.size();
    sought.add(new Sought(where, text));
    return candidate -> {
      Has has = found.isEmpty() ? Has.UNKNOWN : found.get(number).of(candidate.message().content());
      return has == Has.UNKNOWN || (has == Has.YES && !isProof)
          ? otherwise.of(candidate)
          : SearchAnswer.of(has == Has.YES);
    };
  }

  private static String shown(List<Address> addresses) {
    return addresses.stream().map(SearchPlan::shown).collect(Collectors.joining(", "));
  }

  private static String shown(Address address) {
    String name = address.name().map(EncodedWords::decode).orElse("");
    String mailbox = EncodedWords.decode(address.mailbox().orElse(""));
    return address.isGroupMark()
        ? mailbox
        : name + " <" + mailbox + "@" + EncodedWords.decode(address.host().orElse("")) + ">";
  }

  private final class Compiler implements SearchKey.Visitor<Term> {
    @Override
    public Term all(SearchKey.All key) {
      return candidate -> SearchAnswer.YES;
    }

    @Override
    public Term and(SearchKey.And key) {
      return combined(key);
    }

    @Override
    public Term or(SearchKey.Or key) {
      return combined(key);
    }

    @Override
    public Term not(SearchKey.Not key) {
      return combined(key);
    }

    private Term combined(SearchKey key) {
      return new CombinedTerm(key, simple -> simple.accept(this));
    }

    @Override
    public Term flag(SearchKey.Flag key) {
      return ofTable(message -> (message.flags() & key.bit()) != 0);
    }

    @Override
    public Term keyword(SearchKey.Keyword key) {
      return ofTable(message -> message.keywords().contains(key.name()));
    }

    @Override
    public Term recent(SearchKey.Recent key) {
      return ofTable(message -> request.recent().contains(message.uid()));
    }

    @Override
    public Term numbers(SearchKey.Numbers key) {
      MessageTable numbered = request.numbered();
      if (numbered != request.table()) {
        UidSet uids =
            UidSet.ofAscending(key.numbers().sequenceNumbers(numbered).mapToLong(numbered::uid));
        return ofTable(message -> uids.contains(message.uid()));
      }
      UidSet numbers = key.numbers().resolve(request.table().size());
      return candidate -> SearchAnswer.of(numbers.contains(candidate.sequenceNumber()));
    }

    @Override
    public Term uids(SearchKey.Uids key) {
      UidSet uids = key.uids().uids(request.table());
      return ofTable(message -> uids.contains(message.uid()));
    }

    @Override
    public Term saved(SearchKey.Saved key) {
      return ofTable(message -> request.saved().contains(message.uid()));
    }

    @Override
    public Term modseq(SearchKey.Modseq key) {
      return ofTable(message -> message.modseq() >= key.atLeast());
    }

    @Override
    public Term emailId(SearchKey.EmailId key) {
      return ofTable(message -> ObjectIds.of(message.content()).equals(key.id()));
    }

    @Override
    public Term threadId(SearchKey.ThreadId key) {
      Set<ContentId> messages = request.threads().getOrDefault(key.id(), Set.of());
      return ofTable(message -> messages.contains(message.content()));
    }

    @Override
    public Term larger(SearchKey.Larger key) {
      return ofTable(message -> message.size() > key.size());
    }

    @Override
    public Term smaller(SearchKey.Smaller key) {
      return ofTable(message -> message.size() < key.size());
    }

    @Override
    public Term internalDate(SearchKey.InternalDate key) {
      return ofTable(
          message -> {
            LocalDate date = LocalDate.ofInstant(message.internalDate(), ZoneOffset.UTC);
            return key.when().holds(date, key.day());
          });
    }

    @Override
    public Term age(SearchKey.Age key) {
      Instant then = request.now().minusSeconds(key.seconds());
      return ofTable(
          message ->
              key.isOlder()
                  ? !message.internalDate().isAfter(then)
                  : !message.internalDate().isBefore(then));
    }

    @Override
    public Term sentDate(SearchKey.SentDate key) {
      When when = key.when();
      return ofEnvelope(
          envelope ->
              envelope
                  .date()
                  .flatMap(MessageDate::day)
                  .filter(d -> when.holds(d, key.day()))
                  .isPresent());
    }

    @Override
    public Term address(SearchKey.Address key) {
      Needle needle = new Needle(key.text());
      Function<MessageEnvelope, List<Address>> field = field(key.field());
      return ofEnvelope(
          envelope -> {
            List<Address> addresses = field.apply(envelope);
            return !addresses.isEmpty() && needle.isIn(shown(addresses));
          });
    }

    private static Function<MessageEnvelope, List<Address>> field(AddressField field) {
      return switch (field) {
        case FROM -> MessageEnvelope::from;
        case TO -> MessageEnvelope::to;
        case CC -> MessageEnvelope::cc;
        case BCC -> MessageEnvelope::bcc;
      };
    }

    @Override
    public Term subject(SearchKey.Subject key) {
      Needle needle = new Needle(key.text());
      Term read =
          ofEnvelope(
              envelope ->
                  envelope.subject().map(EncodedWords::decode).filter(needle::isIn).isPresent());
      return needle.isEmpty()
          ? read
          : known(Set.of(TextIndex.Where.SUBJECT), key.text(), true, read);
    }

    @Override
    public Term header(SearchKey.Header key) {
      String name = Unicode.toLowerCase(key.name());
      Needle needle = new Needle(key.text());
      // What clients look for most is in the summary (RFC 5322 3.6: at most one of each).
      return switch (name) {
        case "message-id" ->
            ofEnvelope(envelope -> envelope.messageId().filter(needle::isIn).isPresent());
        case "in-reply-to" ->
            ofEnvelope(envelope -> envelope.inReplyTo().filter(needle::isIn).isPresent());
        default ->
            known(
                HEADERS,
                name,
                false,
                known(HEADERS, key.text(), false, ofContent(Where.FIELD, name, key.text())));
      };
    }

    @Override
    public Term body(SearchKey.Body key) {
      return key.text().isEmpty()
          ? all(new SearchKey.All())
          : known(
              Set.of(TextIndex.Where.BODY),
              key.text(),
              true,
              ofContent(Where.BODY, "", key.text()));
    }

    @Override
    public Term text(SearchKey.Text key) {
      return key.text().isEmpty()
          ? all(new SearchKey.All())
          : known(
              Set.of(TextIndex.Where.HEADER, TextIndex.Where.BODY),
              key.text(),
              true,
              ofContent(Where.ANYWHERE, "", key.text()));
    }
  }
}
