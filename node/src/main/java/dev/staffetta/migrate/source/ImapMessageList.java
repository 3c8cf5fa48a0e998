package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import com.google.common.primitives.UnsignedLongs;
import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.source.ImapSourceSession.Counters;
import dev.staffetta.migrate.source.ImapSourceSession.RefusedException;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The messages of a folder on an IMAP server, checked against the server's own count.
 *
 * <p>One FETCH usually lists them all. If the server answers only in part, the UIDs below and above
 * that part are asked for (RFC 9738 3.1). If it refuses, the range is halved until the message that
 * causes it is found.
 */
final class ImapMessageList {
  /** How often a folder is listed at most; it may change while it is listed. */
  private static final int MAX_LISTINGS = 3;

  /** Halving the UID range reaches a single UID within 32 refusals. */
  private static final int MAX_REFUSALS_IN_A_ROW = 40;

  private static final Pattern PARTIAL_RESULT = Pattern.compile("(?i)\\[(MESSAGE)?LIMIT[ \\]]");

  private static final DateTimeFormatter INTERNAL_DATE =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("d-MMM-uuuu HH:mm:ss Z")
          .toFormatter(Locale.US);

  /** How a message is recognized in another folder. */
  enum Identity {
    NONE(""),
    GMAIL(" X-GM-MSGID"),
    /** A message is identified by its Message-ID, date and size. */
    HEADER(" BODY.PEEK[HEADER.FIELDS (MESSAGE-ID)]");

    private final String fetchItem;

    Identity(String fetchItem) {
      this.fetchItem = fetchItem;
    }
  }

  /**
   * The FETCH data of a message, which may be spread over several responses.
   *
   * @param name a Gmail message id or Message-ID hash, which identifies the message together with
   *     its date and size; 0 if unknown
   */
  record Entry(Optional<Instant> date, Optional<Set<String>> flags, OptionalLong size, long name) {
    Entry updatedBy(Entry later) {
      return new Entry(
          later.date.or(() -> date),
          later.flags.or(() -> flags),
          later.size.isPresent() ? later.size : size,
          later.name == 0 ? name : later.name);
    }
  }

  private final ImapConnection connection;
  private final Identity identity;
  private final Counters counters;
  private final OptionalLong statusCount;
  private final NavigableMap<Long, Entry> entriesByUid = new TreeMap<>();
  private final List<Coverage.Skipped> refusedMessages = new ArrayList<>();
  private final List<String> gaps = new ArrayList<>();
  private long announcedCount;
  private int refusalsInARow;

  // The lowest UID returned so far by the current FETCH.
  private long lowestFetched;
  private boolean isPartial;

  private ImapMessageList(ImapConnection connection, String rawName, Identity identity)
      throws IOException {
    this.connection = connection;
    this.identity = identity;
    connection.leaveFolder();
    connection.limits().beginFolder();
    this.statusCount = connection.retrying(session -> session.count(rawName));
    this.counters = connection.examine(rawName);
  }

  /** Opens a folder and lists it. */
  static ImapMessageList read(ImapConnection connection, String rawName, Identity identity)
      throws IOException {
    for (int listings = 1; ; listings++) {
      ImapMessageList list = new ImapMessageList(connection, rawName, identity);
      connection.limits().checkMessageCount(rawName, list.count(), 0);
      list.fetchAll();
      if (!list.isMissingMessages() || !list.gaps.isEmpty() || listings == MAX_LISTINGS) {
        return list;
      }
    }
  }

  Counters counters() {
    return counters;
  }

  /** The messages by UID. */
  NavigableMap<Long, Entry> entries() {
    return entriesByUid;
  }

  /**
   * A fingerprint that is the same in every folder that shows the message; 0 if it cannot be
   * determined.
   */
  long fingerprint(Entry entry) {
    return identity != Identity.HEADER || entry.name() == 0
        ? entry.name()
        : Hashing.murmur3_128()
            .newHasher()
            .putLong(entry.name())
            .putLong(entry.date().orElse(Instant.EPOCH).getEpochSecond())
            .putLong(entry.size().orElse(0))
            .hash()
            .asLong();
  }

  Coverage coverage() {
    return Coverage.COMPLETE.withCount(count()).withSkipped(refusedMessages).withGaps(gaps);
  }

  /**
   * The expected number of messages. Those that arrived after EXAMINE must not make up for older
   * ones that are missing.
   */
  private long count() {
    long exists = counters.exists().orElse(0);
    long arrived = counters.uidNext() == 0 ? 0 : entriesByUid.tailMap(counters.uidNext()).size();
    return Math.max(
        statusCount.orElse(0), exists + Math.min(arrived, Math.max(0, announcedCount - exists)));
  }

  private boolean isMissingMessages() {
    return entriesByUid.size() + refusedMessages.size() < count();
  }

  private void fetchAll() throws IOException {
    if (counters.exists().orElse(1) == 0) {
      return;
    }
    fetch(1, FolderInfo.MAX_UID);
    for (int known = 0; isMissingMessages() && gaps.isEmpty() && entriesByUid.size() > known; ) {
      known = entriesByUid.size();
      fetch(1, entriesByUid.firstKey() - 1);
      fetch(entriesByUid.lastKey() + 1, FolderInfo.MAX_UID);
    }
    if (counters.exists().isEmpty() && statusCount.isEmpty()) {
      gaps.add(connection + " does not say how many messages it has");
    }
    ImapSourceSession session = connection.session();
    long limit = session.messageLimit().orElse(Long.MAX_VALUE);
    boolean mayBeTruncated =
        session.has("UIDONLY") ? entriesByUid.size() >= limit : entriesByUid.size() == limit;
    if (mayBeTruncated
        && !session.isUidOnly()
        && !isMissingMessages()
        && entriesByUid.firstKey() > 1) {
      gaps.add(
          connection
              + " may hide older messages: it has a MESSAGELIMIT of "
              + limit
              + ", and UIDONLY cannot be enabled");
    }
  }

  private void fetch(long from, long to) throws IOException {
    for (long last = to; from <= last && gaps.isEmpty(); ) {
      long top = last;
      Optional<String> refusal = fetchOnce(from, top);
      refusalsInARow = refusal.isPresent() ? refusalsInARow + 1 : 0;
      if (isPartial && lowestFetched <= top) {
        last = lowestFetched - 1;
        refusalsInARow = 0;
      } else {
        if (refusal.isPresent() || isPartial) {
          narrow(from, top, refusal.orElse("it exceeds a limit"));
        }
        return;
      }
    }
  }

  private void narrow(long from, long to, String refusal) throws IOException {
    long last =
        Math.min(to, counters.uidNext() > 0 ? counters.uidNext() - 1 : FolderInfo.MAX_UID - 1);
    if (counters.exists().isPresent() && !isMissingMessages()) {
      return;
    }
    if (refusalsInARow >= MAX_REFUSALS_IN_A_ROW || (refusalsInARow == 0 && from >= last)) {
      refusedMessages.clear();
      gaps.add(connection + " refused to list its messages: " + refusal);
    } else if (from < last) {
      long middle = (from + last) / 2;
      fetch(from, middle);
      fetch(middle + 1, last);
    } else if (from == last && !entriesByUid.containsKey(from)) {
      refusedMessages.add(
          new Coverage.Skipped("UID " + from, "the server cannot list it: " + refusal));
    }
  }

  /** Runs one FETCH. Returns the server's error text if it refuses. */
  private Optional<String> fetchOnce(long from, long to) throws IOException {
    boolean isOpenEnded = to == FolderInfo.MAX_UID;
    String command =
        "UID FETCH "
            + from
            + ":"
            + (isOpenEnded ? "*" : to)
            + " (UID FLAGS INTERNALDATE RFC822.SIZE"
            + identity.fetchItem
            + ")";
    // Some servers call a broken message unavailable, so a refusal while halving is not waited out.
    boolean isHalving = !isOpenEnded;
    try {
      return connection.retrying(
          session -> {
            lowestFetched = Long.MAX_VALUE;
            isPartial = false;
            Optional<String> refusal = Optional.empty();
            String answer;
            try {
              answer = session.stream(command, "to list its messages", line -> add(line, from));
            } catch (RefusedException e) {
              answer = e.answer();
              if (Backoff.isThrottled(answer)
                  || Backoff.hasSessionEnded(answer)
                  || (Backoff.isTemporary(answer)
                      && !isHalving
                      && !PARTIAL_RESULT.matcher(answer).find())) {
                throw e;
              }
              refusal = Optional.of(answer);
            }
            isPartial |= PARTIAL_RESULT.matcher(answer).lookingAt();
            announcedCount = Math.max(announcedCount, session.counters().exists().orElse(0));
            return refusal;
          });
    } catch (RefusedException e) {
      if (e.answer().isEmpty()
          || Backoff.isThrottled(e.answer())
          || Backoff.hasSessionEnded(e.answer())) {
        throw e;
      }
      return Optional.of(e.answer());
    }
  }

  private void add(String response, long from) {
    ImapValue value = ImapValue.parse(response);
    long uid = value.fetchedUid();
    if (uid == 0) {
      isPartial |= PARTIAL_RESULT.matcher(ImapSourceSession.textOf(response)).lookingAt();
      return;
    }
    connection.limits().holdListedMessage(response);
    if (identity != Identity.NONE) {
      connection.limits().hold(ImportLimits.FINGERPRINT_BYTES);
    }
    ImapValue fields = value.get(3);
    Entry entry =
        new Entry(
            date(fields.get("INTERNALDATE")),
            Optional.of(fields.get("FLAGS"))
                .filter(list -> !list.isAtom())
                .map(ImapMessageList::flags),
            fields.get("RFC822.SIZE").is("NIL")
                ? OptionalLong.empty()
                : OptionalLong.of(SourceText.number(fields.get("RFC822.SIZE").text())),
            name(fields));
    entriesByUid.merge(uid, entry, Entry::updatedBy);
    // An unsolicited FETCH has only flags, and says nothing about the command's progress.
    if (uid >= from && (entry.date().isPresent() || entry.size().isPresent())) {
      lowestFetched = Math.min(lowestFetched, uid);
    }
  }

  private static Optional<Instant> date(ImapValue text) {
    try {
      return Optional.of(OffsetDateTime.parse(text.text().strip(), INTERNAL_DATE).toInstant());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static Set<String> flags(ImapValue list) {
    return list.items().stream()
        .map(flag -> SourceText.text(flag.text()).intern())
        .collect(Collectors.toUnmodifiableSet());
  }

  private long name(ImapValue fields) {
    if (identity == Identity.HEADER) {
      // "BODY[HEADER.FIELDS (MESSAGE-ID)]" parses as an atom, a list, and the atom "]".
      String field = fields.get("]").text().strip();
      return field.contains("<")
          ? Hashing.farmHashFingerprint64().hashString(field, ISO_8859_1).asLong()
          : 0;
    }
    try {
      return identity == Identity.GMAIL
          ? UnsignedLongs.parseUnsignedLong(fields.get("X-GM-MSGID").text())
          : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
