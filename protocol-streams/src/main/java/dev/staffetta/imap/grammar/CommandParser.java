package dev.staffetta.imap.grammar;

import dev.staffetta.config.Unicode;
import dev.staffetta.imap.SequenceSet;
import dev.staffetta.imap.fetch.FetchItem;
import dev.staffetta.ports.Mailboxes.Access;
import dev.staffetta.ports.StoreMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * Parses the bytes of a complete command into a {@link Command} (RFC 3501 9). A total function:
 * every input yields a value.
 */
public final class CommandParser {
  /** RFC 2971 3.3: no more than so many field-value pairs. */
  private static final int MAX_ID_FIELDS = 30;

  private CommandParser() {}

  /**
   * Reads a command. Where it is none, it may be one without its superfluous spaces, which some
   * clients send.
   *
   * @param bytes without the line end; each literal follows its announcement and CRLF
   */
  public static Parsed parse(ByteString bytes, NameEncoding names) {
    Parsed parsed = parseExactly(bytes, names);
    if (parsed instanceof Parsed.Bad) {
      Parsed again = parseExactly(Spaces.withoutSuperfluous(bytes), names);
      return again instanceof Parsed.Bad ? parsed : again;
    }
    return parsed;
  }

  private static Parsed parseExactly(ByteString bytes, NameEncoding names) {
    ImapReader reader = new ImapReader(bytes.toArrayUnsafe(), names);
    Optional<String> tag = Optional.empty();
    try {
      String found = reader.tag();
      if (reader.atEnd()) {
        return new Parsed.Bad(Optional.of(found), "a command follows the tag");
      }
      reader.space();
      tag = Optional.of(found);
      Command command = command(reader);
      reader.end();
      return new Parsed.Understood(found, command);
    } catch (SyntaxException e) {
      return new Parsed.Bad(tag, e.getMessage());
    }
  }

  /** The tag of what is perhaps only the start of a command. */
  public static Optional<String> tag(ByteString start) {
    ImapReader reader = new ImapReader(start.toArrayUnsafe(), NameEncoding.MODIFIED_UTF7);
    try {
      String tag = reader.tag();
      reader.space();
      return Optional.of(tag);
    } catch (SyntaxException e) {
      return Optional.empty();
    }
  }

  private static Command command(ImapReader reader) throws SyntaxException {
    String name = reader.keyword();
    return switch (name) {
      case "CAPABILITY" -> new Command.Capability();
      case "NOOP" -> new Command.Noop();
      case "LOGOUT" -> new Command.Logout();
      case "ID" -> id(reader);
      case "STARTTLS" -> new Command.StartTls();
      case "AUTHENTICATE" -> authenticate(reader);
      case "LOGIN" -> login(reader);
      case "ENABLE" -> enable(reader);
      case "COMPRESS" -> {
        reader.space();
        yield new Command.Compress(reader.keyword());
      }
      case "SELECT" -> select(reader, Access.READ_WRITE);
      case "EXAMINE" -> select(reader, Access.READ_ONLY);
      case "CREATE" -> create(reader);
      case "DELETE" -> new Command.Delete(mailbox(reader));
      case "RENAME" -> new Command.Rename(mailbox(reader), mailbox(reader));
      case "SUBSCRIBE" -> new Command.Subscribe(mailbox(reader));
      case "UNSUBSCRIBE" -> new Command.Unsubscribe(mailbox(reader));
      case "LIST" -> new Command.ListMailboxes(ListGrammar.list(reader));
      case "LSUB" -> new Command.ListSubscribed(pattern(reader), pattern(reader));
      case "STATUS" -> status(reader);
      case "NAMESPACE" -> new Command.Namespace();
      case "GETQUOTA" -> quota(reader);
      case "GETQUOTAROOT" -> new Command.GetQuotaRoot(mailbox(reader));
      case "GETMETADATA" -> new Command.Metadata(MetadataGrammar.read(reader));
      case "SETMETADATA" -> new Command.Metadata(MetadataGrammar.change(reader));
      case "APPEND" -> throw new SyntaxException("APPEND's message is a literal");
      case "ESEARCH" -> new Command.SearchMailboxes(MailboxSearch.read(reader));
      case "IDLE" -> new Command.Idle();
      case "CHECK" -> new Command.Check();
      case "CLOSE" -> new Command.Close();
      case "UNAUTHENTICATE" -> new Command.Unauthenticate();
      case "UNSELECT" -> new Command.Unselect();
      case "EXPUNGE" -> new Command.Expunge();
      case "UID" -> byUid(reader);
      case "UIDBATCHES" -> uidBatches(reader);
      default -> ofMessages(name, false, reader);
    };
  }

  private static Command byUid(ImapReader reader) throws SyntaxException {
    reader.space();
    String name = reader.keyword();
    return name.equals("EXPUNGE")
        ? new Command.UidExpunge(sequenceSet(reader))
        : ofMessages(name, true, reader);
  }

  private static Command uidBatches(ImapReader reader) throws SyntaxException {
    reader.space();
    long size = reader.number32(1);
    if (!reader.take(' ')) {
      return new Command.UidBatches(size, 1, Long.MAX_VALUE);
    }
    long first = reader.number32(1);
    reader.expect(':');
    return new Command.UidBatches(size, first, reader.number32(1));
  }

  /** The commands that name messages, by sequence number or UID. */
  private static Command ofMessages(String name, boolean byUid, ImapReader reader)
      throws SyntaxException {
    return switch (name) {
      case "SEARCH" -> SearchGrammar.search(reader, byUid);
      case "SORT" -> SortGrammar.sort(reader, byUid);
      case "THREAD" -> SortGrammar.thread(reader, byUid);
      case "FETCH" -> {
        SequenceSet messages = sequenceSet(reader);
        reader.space();
        List<FetchItem> items = FetchGrammar.items(reader);
        yield new Command.Fetch(byUid, messages, items, FetchModifiers.read(reader, byUid));
      }
      case "STORE" -> store(byUid, reader);
      case "COPY" -> new Command.Copy(byUid, sequenceSet(reader), mailbox(reader));
      case "MOVE" -> new Command.Move(byUid, sequenceSet(reader), mailbox(reader));
      case "REPLACE" -> throw new SyntaxException("REPLACE's message is a literal");
      default -> throw new SyntaxException("there is no command " + name);
    };
  }

  private static Command store(boolean byUid, ImapReader reader) throws SyntaxException {
    SequenceSet messages = sequenceSet(reader);
    reader.space();
    Optional<Long> unchangedSince = CondstoreGrammar.unchangedSince(reader);
    StoreMode mode = StoreMode.REPLACE;
    if (reader.take('+')) {
      mode = StoreMode.ADD;
    } else if (reader.take('-')) {
      mode = StoreMode.REMOVE;
    }
    if (!reader.takeWord("FLAGS")) {
      throw new SyntaxException("STORE takes FLAGS, +FLAGS or -FLAGS");
    }
    boolean silent = reader.takeWord(".SILENT");
    reader.space();
    Set<String> flags = reader.isNext('(') ? ImapNames.flagList(reader) : ImapNames.flags(reader);
    return new Command.Store(byUid, messages, mode, silent, flags, unchangedSince);
  }

  private static Command id(ImapReader reader) throws SyntaxException {
    reader.space();
    if (!reader.take('(')) {
      if (!reader.takeWord("NIL")) {
        throw new SyntaxException("ID takes NIL or a list in parentheses");
      }
      return new Command.Id();
    }
    int fields = 0;
    if (!reader.take(')')) {
      do {
        // Some clients put commas between the strings.
        reader.string();
        reader.take(',');
        reader.space();
        reader.nstring();
        reader.take(',');
        fields++;
      } while (reader.take(' '));
      reader.expect(')');
    }
    if (fields > MAX_ID_FIELDS) {
      throw new SyntaxException("ID takes at most " + MAX_ID_FIELDS + " fields (RFC 2971 3.3)");
    }
    return new Command.Id();
  }

  private static Command authenticate(ImapReader reader) throws SyntaxException {
    reader.space();
    // Some clients send strings, where the grammar has an atom and Base64 alone.
    String mechanism = Unicode.toUpperCase(reader.utf8Astring());
    Optional<String> initial = Optional.empty();
    if (reader.take(' ')) {
      boolean isString = reader.isNext('"') || reader.isNext('{');
      initial = Optional.of(isString ? reader.utf8Astring() : reader.base64());
    }
    return new Command.Authenticate(mechanism, initial);
  }

  private static Command login(ImapReader reader) throws SyntaxException {
    reader.space();
    String user = reader.credential();
    reader.space();
    return new Command.Login(user, reader.credential());
  }

  private static Command enable(ImapReader reader) throws SyntaxException {
    List<String> capabilities = new ArrayList<>();
    reader.space();
    do {
      capabilities.add(reader.atom().toUpperCase(Locale.ROOT));
    } while (reader.take(' '));
    return new Command.Enable(capabilities);
  }

  private static Command select(ImapReader reader, Access access) throws SyntaxException {
    return new Command.Select(mailbox(reader), access, CondstoreGrammar.selectParameters(reader));
  }

  private static Command create(ImapReader reader) throws SyntaxException {
    String mailbox = mailbox(reader);
    List<String> uses = new ArrayList<>();
    if (reader.takeWord(" (USE (")) {
      if (!reader.isNext(')')) {
        do {
          reader.expect('\\');
          uses.add("\\" + reader.atom());
        } while (reader.take(' '));
      }
      reader.expect(')');
      reader.expect(')');
    }
    return new Command.Create(mailbox, uses);
  }

  private static Command status(ImapReader reader) throws SyntaxException {
    String mailbox = mailbox(reader);
    reader.space();
    return new Command.Status(mailbox, ListGrammar.statusItems(reader));
  }

  private static Command quota(ImapReader reader) throws SyntaxException {
    reader.space();
    return new Command.GetQuota(reader.utf8Astring());
  }

  private static String mailbox(ImapReader reader) throws SyntaxException {
    reader.space();
    return ImapNames.mailbox(reader);
  }

  private static String pattern(ImapReader reader) throws SyntaxException {
    reader.space();
    return ImapNames.pattern(reader);
  }

  private static SequenceSet sequenceSet(ImapReader reader) throws SyntaxException {
    reader.space();
    return reader.sequenceSetOrSaved();
  }
}
