package dev.staffetta.migrate.source;

import com.google.common.base.Splitter;
import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.model.MessageOriginal;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An account on an IMAP server. Folders are opened with EXAMINE and messages read with BODY.PEEK,
 * so nothing changes there. Shared folders and those of other users are left out.
 */
public final class ImapSource implements MailSource {
  private static final Pattern COUNTER =
      Pattern.compile(
          "(?i)^\\* OK \\[(UIDVALIDITY|UIDNEXT|HIGHESTMODSEQ) (\\d+)]|^\\* (\\d+) EXISTS");

  private static final DateTimeFormatter INTERNAL_DATE =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("d-MMM-uuuu HH:mm:ss Z")
          .toFormatter(Locale.US);

  /** A name as LIST or LSUB gave it. */
  private record Listed(String raw, String delimiter, ImapValue attributes) {}

  private final RemoteServer server;
  private final RemoteLogin login;
  private final Consumer<String> notices;
  private Optional<ImapSourceSession> session = Optional.empty();

  public ImapSource(RemoteServer server, RemoteLogin login, Consumer<String> notices) {
    this.server = server;
    this.login = login;
    this.notices = notices;
  }

  private ImapSourceSession session() throws IOException {
    if (session.isEmpty()) {
      session = Optional.of(ImapSourceSession.open(server, login));
    }
    return session.get();
  }

  @Override
  public List<Folder> folders() throws IOException {
    List<ImapValue> namespaces = new ArrayList<>();
    if (session().has("NAMESPACE")) {
      session()
          .call("NAMESPACE", "NAMESPACE", response -> namespaces.add(ImapValue.parse(response)));
    }
    ImapValue namespace =
        namespaces.stream()
            .filter(value -> value.get(1).is("NAMESPACE"))
            .findFirst()
            .orElse(ImapValue.parse(""));
    boolean asksForUse = session().has("SPECIAL-USE") && session().has("LIST-EXTENDED");
    Map<String, Listed> listed = list("LIST", asksForUse ? " RETURN (SPECIAL-USE)" : "");
    listed.putIfAbsent("INBOX", new Listed("INBOX", "", ImapValue.parse("")));
    Map<String, Listed> subscribed = list("LSUB", "");
    subscribed.forEach(
        (raw, name) ->
            listed.putIfAbsent(
                raw, new Listed(raw, name.delimiter(), ImapValue.parse("\\Noselect"))));
    List<Folder> folders = new ArrayList<>();
    for (Listed name : listed.values()) {
      boolean isSelectable =
          !name.attributes().contains("\\Noselect") && !name.attributes().contains("\\NonExistent");
      boolean isSubscribed = subscribed.containsKey(name.raw());
      if (isShared(name.raw(), namespace)) {
        if (isSelectable) {
          notices.accept(
              "the shared folder '" + SourceText.folderName(name.raw()) + "' is left out");
        }
      } else if (isSelectable || isSubscribed) {
        folders.add(
            new Folder(
                levels(name, namespace.get(2).get(0).get(0)),
                name.attributes().items().stream()
                    .map(ImapValue::text)
                    .filter(text -> FolderInfo.specialUse(text).isPresent())
                    .findFirst(),
                Optional.of(isSubscribed),
                isSelectable ? count(name.raw()) : 0,
                isSelectable ? Optional.of(() -> open(name.raw())) : Optional.empty()));
      }
    }
    return folders;
  }

  private Map<String, Listed> list(String command, String options) throws IOException {
    Map<String, Listed> names = new TreeMap<>();
    session()
        .call(
            command + " \"\" \"*\"" + options,
            command,
            response -> {
              ImapValue value = ImapValue.parse(response);
              if (value.get(1).is(command)) {
                String raw =
                    value.get(4).text().equalsIgnoreCase("INBOX") ? "INBOX" : value.get(4).text();
                names.put(
                    raw,
                    new Listed(
                        raw, value.get(3).is("NIL") ? "" : value.get(3).text(), value.get(2)));
              }
            });
    return names;
  }

  /** A name belongs to the namespace with the longest prefix that it has (RFC 9051 6.3.10). */
  private static boolean isShared(String raw, ImapValue namespace) {
    int others =
        Math.max(longestPrefix(raw, namespace.get(3)), longestPrefix(raw, namespace.get(4)));
    return !raw.equals("INBOX") && others > longestPrefix(raw, namespace.get(2));
  }

  private static int longestPrefix(String raw, ImapValue namespaces) {
    return namespaces.items().stream()
        .filter(one -> (raw + one.get(1).text()).startsWith(one.get(0).text()))
        .mapToInt(one -> one.get(0).text().length())
        .max()
        .orElse(-1);
  }

  private static List<String> levels(Listed name, ImapValue personalPrefix) {
    String prefix = personalPrefix.is("NIL") ? "" : personalPrefix.text();
    String raw = name.raw().startsWith(prefix) ? name.raw().substring(prefix.length()) : name.raw();
    String decoded = SourceText.folderName(raw);
    return name.delimiter().isEmpty()
        ? List.of(decoded)
        : Splitter.on(name.delimiter()).splitToList(decoded);
  }

  private long count(String raw) throws IOException {
    AtomicLong count = new AtomicLong();
    try {
      session()
          .call(
              "STATUS " + argument(raw) + " (MESSAGES)",
              "STATUS",
              response ->
                  count.addAndGet(
                      SourceText.number(ImapValue.parse(response).get(3).get("MESSAGES").text())));
    } catch (ImapSourceSession.RefusedException e) {
      // It is reported when the folder is opened.
    }
    return count.get();
  }

  private static String argument(String raw) throws ImapSourceSession.RefusedException {
    if (raw.contains("\r") || raw.contains("\n")) {
      throw new ImapSourceSession.RefusedException("its name has a line break");
    }
    return ImapValue.quote(raw);
  }

  /** The folder's counters, by their names in upper case. */
  private Map<String, Long> examine(String raw) throws IOException {
    Map<String, Long> counters = new HashMap<>();
    session()
        .call(
            "EXAMINE " + argument(raw),
            "to open it",
            response -> {
              Matcher counter = COUNTER.matcher(response);
              if (counter.find()) {
                boolean isCount = counter.group(3) != null;
                counters.put(
                    isCount ? "EXISTS" : counter.group(1).toUpperCase(Locale.ROOT),
                    SourceText.number(counter.group(isCount ? 3 : 2)));
              }
            });
    return counters;
  }

  private Listing open(String raw) throws IOException {
    try {
      return listMessages(raw);
    } catch (ImapSourceSession.RefusedException e) {
      throw e;
    } catch (IOException connectionLost) {
      close();
      return listMessages(raw);
    }
  }

  private Listing listMessages(String raw) throws IOException {
    Map<String, Long> counters = examine(raw);
    long uidValidity = counters.getOrDefault("UIDVALIDITY", 0L);
    if (uidValidity < 1 || uidValidity > FolderInfo.MAX_UID) {
      throw new ImapSourceSession.RefusedException(server + " gave it no valid UIDVALIDITY");
    }
    SortedMap<Long, Item> items = new TreeMap<>();
    if (counters.getOrDefault("EXISTS", 1L) > 0) {
      session()
          .call(
              "UID FETCH 1:* (UID FLAGS INTERNALDATE)",
              "to list its messages",
              response -> addItem(items, uidValidity, response));
    }
    String greeting = session().greeting();
    return new Listing(
        uidValidity,
        Math.min(
            FolderInfo.MAX_UID,
            Math.max(
                counters.getOrDefault("UIDNEXT", 1L), items.isEmpty() ? 1 : items.lastKey() + 1)),
        counters.getOrDefault("HIGHESTMODSEQ", 0L),
        List.copyOf(items.values()),
        greeting.contains("Dovecot")
            ? Optional.of(UidlFormat.DOVECOT)
            : Optional.of(UidlFormat.CYRUS)
                .filter(format -> greeting.contains("Cyrus") || greeting.contains("Staffetta")),
        new ImapMessageReader(isLost -> isLost ? reopen(raw, uidValidity) : session()));
  }

  private static void addItem(Map<Long, Item> items, long uidValidity, String response) {
    ImapValue value = ImapValue.parse(response);
    ImapValue fields = value.get(3);
    long uid = SourceText.uid(fields.get("UID").text());
    // An unsolicited FETCH has no date.
    if (!value.get(2).is("FETCH") || uid == 0 || !fields.contains("INTERNALDATE")) {
      return;
    }
    Instant date;
    try {
      date =
          OffsetDateTime.parse(fields.get("INTERNALDATE").text().strip(), INTERNAL_DATE)
              .toInstant();
    } catch (DateTimeParseException e) {
      date = Instant.EPOCH;
    }
    Set<String> flags =
        fields.get("FLAGS").items().stream()
            .map(flag -> SourceText.text(flag.text()).intern())
            .collect(Collectors.toSet());
    items.put(
        uid,
        new Item(
            new MessageOriginal(uidValidity, uid, 0, date, flags, Optional.empty()), "UID " + uid));
  }

  private ImapSourceSession reopen(String raw, long uidValidity) throws IOException {
    close();
    if (examine(raw).getOrDefault("UIDVALIDITY", 0L) != uidValidity) {
      throw new IOException("its UIDVALIDITY on " + server + " changed during the import");
    }
    return session();
  }

  @Override
  public void close() {
    session.ifPresent(ImapSourceSession::close);
    session = Optional.empty();
  }
}
