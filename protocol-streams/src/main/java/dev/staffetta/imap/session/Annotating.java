package dev.staffetta.imap.session;

import dev.staffetta.imap.metadata.Annotations;
import dev.staffetta.imap.metadata.EntryNames;
import dev.staffetta.imap.metadata.MetadataRequest;
import dev.staffetta.imap.reply.ImapText;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.FolderTree.Folder;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.SpecialUse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;

/** Handles GETMETADATA and SETMETADATA (RFC 5464 4.2, 4.3). */
final class Annotating {
  /** A longer value is told as a literal. */
  private static final int LONGEST_QUOTED = 200;

  private Annotating() {}

  static void begin(Turn turn, MetadataRequest request) {
    turn.ask(new Effect.ReadTree(turn.account()), (t, tree) -> found(t, request, tree));
  }

  private static void found(Turn turn, MetadataRequest request, FolderTree tree) {
    boolean isOfServer = request.mailbox().isEmpty();
    Optional<MailboxId> mailbox = tree.mailbox(request.mailbox());
    if (mailbox.isEmpty() && !isOfServer) {
      turn.no(ResponseCode.NONEXISTENT, "No such mailbox");
      return;
    }
    long number = mailbox.map(MailboxId::number).orElse(Annotations.ACCOUNT);
    if (request instanceof MetadataRequest.Read read) {
      turn.ask(
          new Effect.ReadAnnotations(turn.account()),
          (t, all) -> {
            Map<String, ByteString> entries = new TreeMap<>(all.of(number));
            Optional.ofNullable(tree.folders().get(tree.nameOf(request.mailbox())))
                .flatMap(Folder::use)
                .map(use -> ByteString.fromString(use.attribute()))
                .ifPresent(use -> entries.put(EntryNames.SPECIAL_USE, use));
            tell(t, read, entries);
          });
    } else if (request instanceof MetadataRequest.Change change) {
      change(turn, change, number, tree);
    }
  }

  private static void tell(
      Turn turn, MetadataRequest.Read request, Map<String, ByteString> entries) {
    List<String> told = new ArrayList<>();
    int longest = 0;
    for (Map.Entry<String, Optional<ByteString>> entry : request.among(entries).entrySet()) {
      int size = entry.getValue().map(ByteString::size).orElse(0);
      if (size > request.longest()) {
        longest = Math.max(longest, size);
      } else {
        told.add(
            name(entry.getKey()) + " " + entry.getValue().map(Annotating::value).orElse("NIL"));
      }
    }
    if (!told.isEmpty()) {
      turn.say(
          "* METADATA " + turn.mailbox(request.mailbox()) + " (" + String.join(" ", told) + ")");
    }
    turn.ok(
        longest == 0 ? ResponseCode.NONE : new ResponseCode("METADATA LONGENTRIES " + longest),
        "GETMETADATA completed");
  }

  private static String name(String name) {
    return name.matches("[a-z0-9/._-]+") ? name : ImapText.quoted(name);
  }

  /** A char an octet. */
  private static String value(ByteString value) {
    String text = value.decodeString(StandardCharsets.ISO_8859_1);
    if (text.length() <= LONGEST_QUOTED && text.chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
      return ImapText.quoted(text);
    }
    return (text.indexOf('\0') < 0 ? "{" : "~{") + text.length() + "}\r\n" + text;
  }

  /** All values, or none (RFC 5464 4.3). */
  private static void change(
      Turn turn, MetadataRequest.Change change, long number, FolderTree tree) {
    Map<String, Optional<ByteString>> values = new HashMap<>(change.values());
    if (values.values().stream().flatMap(Optional::stream).anyMatch(Annotations::isTooLong)) {
      turn.no(
          new ResponseCode("METADATA MAXSIZE " + Annotations.LONGEST_VALUE), "A value is too long");
      return;
    }
    if (number == Annotations.ACCOUNT && values.keySet().stream().anyMatch(EntryNames::isShared)) {
      turn.no(ResponseCode.NOPERM, "What all users of the server see is not theirs to set");
      return;
    }
    Consumer<Turn> then = t -> t.ok("SETMETADATA completed");
    if (values.containsKey(EntryNames.SPECIAL_USE)) {
      String attribute =
          values.remove(EntryNames.SPECIAL_USE).map(ByteString::utf8String).orElse("");
      Optional<SpecialUse> use = ChangingFolders.specialUse(attribute);
      boolean canHaveOne = number != Annotations.ACCOUNT && number != MailboxId.INBOX;
      if (!canHaveOne || (use.isEmpty() && !attribute.isEmpty())) {
        turn.no(
            ResponseCode.USEATTR, "A mailbox but INBOX is for one of the uses of LIST, or none");
        return;
      }
      String name = tree.nameOf(change.mailbox());
      Effect<Done> arrange =
          new Effect.Arrange(turn.account(), name, use, tree.folders().get(name).sortOrder());
      then = t -> t.ask(arrange, (u, done) -> u.ok("SETMETADATA completed"));
    }
    note(turn, number, values, tree, then);
  }

  private static void note(
      Turn turn,
      long number,
      Map<String, Optional<ByteString>> values,
      FolderTree tree,
      Consumer<Turn> then) {
    if (values.isEmpty()) {
      then.accept(turn);
      return;
    }
    Set<Long> mailboxes =
        tree.folders().values().stream()
            .flatMap(folder -> folder.mailbox().stream())
            .map(MailboxId::number)
            .collect(Collectors.toSet());
    turn.ask(
        new Effect.Annotate(turn.account(), number, values, mailboxes),
        (t, isNoted) -> {
          if (isNoted) {
            then.accept(t);
          } else {
            t.no(new ResponseCode("METADATA TOOMANY"), "The account has too many values");
          }
        });
  }
}
