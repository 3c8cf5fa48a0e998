package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.metadata.MetadataAnnotations;
import dev.staffetta.imap.metadata.MetadataEntryNames;
import dev.staffetta.imap.metadata.MetadataRequest;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.FolderTree.Folder;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.model.SpecialUse;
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
final class MetadataHandler {
  /** A longer value is told as a literal. */
  private static final int MAX_QUOTED_LENGTH = 200;

  private MetadataHandler() {}

  static void begin(ImapStepBuilder turn, MetadataRequest request) {
    turn.ask(
        ReadVisibleFolders.named(turn.account(), request.mailbox()),
        (t, folders) -> {
          if (folders.isShared(request.mailbox())) {
            shared(t, request, folders);
          } else {
            found(t, request, folders.locate(request.mailbox()).orElseThrow().account().tree());
          }
        });
  }

  /**
   * Another user's mailbox has only its shared entries: the private ones are its owner's. RFC 5464
   * 3.3 lets every reader change them; here that takes w, so that a read-only grant changes
   * nothing.
   */
  private static void shared(
      ImapStepBuilder turn, MetadataRequest request, VisibleFolders folders) {
    Rights needed =
        Rights.LOOKUP.plus(
            request instanceof MetadataRequest.GetMetadata ? Rights.READ : Rights.WRITE);
    Optional<FolderAccess> folder = RightsCheck.require(turn, folders, request.mailbox(), needed);
    if (folder.isEmpty()) {
      return;
    }
    MailboxId mailbox = folder.get().id();
    if (request instanceof MetadataRequest.GetMetadata read) {
      turn.ask(
          new ImapEffect.ReadAnnotations(mailbox.account()),
          (t, all) -> {
            Map<String, ByteString> entries = new TreeMap<>(all.of(mailbox.number()));
            entries.keySet().removeIf(name -> !MetadataEntryNames.isShared(name));
            tell(t, read, entries);
          });
    } else if (request instanceof MetadataRequest.SetMetadata change) {
      if (change.values().keySet().stream().allMatch(MetadataEntryNames::isShared)) {
        FolderTree owners = folders.locate(request.mailbox()).orElseThrow().account().tree();
        change(turn, change, mailbox.account(), mailbox.number(), owners);
      } else {
        turn.no(
            new ImapResponseCode("METADATA NOPRIVATE"),
            "Private annotations are not supported on other users' mailboxes");
      }
    }
  }

  private static void found(ImapStepBuilder turn, MetadataRequest request, FolderTree tree) {
    boolean isOfServer = request.mailbox().isEmpty();
    Optional<MailboxId> mailbox = tree.mailbox(request.mailbox());
    if (mailbox.isEmpty() && !isOfServer) {
      turn.no(ImapResponseCode.NONEXISTENT, "No such mailbox");
      return;
    }
    long number = mailbox.map(MailboxId::number).orElse(MetadataAnnotations.ACCOUNT);
    if (request instanceof MetadataRequest.GetMetadata read) {
      turn.ask(
          new ImapEffect.ReadAnnotations(turn.account()),
          (t, all) -> {
            Map<String, ByteString> entries = new TreeMap<>(all.of(number));
            Optional.ofNullable(tree.folders().get(tree.nameOf(request.mailbox())))
                .flatMap(Folder::use)
                .map(use -> ByteString.fromString(use.attribute()))
                .ifPresent(use -> entries.put(MetadataEntryNames.SPECIAL_USE, use));
            tell(t, read, entries);
          });
    } else if (request instanceof MetadataRequest.SetMetadata change) {
      change(turn, change, turn.account(), number, tree);
    }
  }

  private static void tell(
      ImapStepBuilder turn, MetadataRequest.GetMetadata request, Map<String, ByteString> entries) {
    List<String> told = new ArrayList<>();
    int longest = 0;
    for (Map.Entry<String, Optional<ByteString>> entry : request.selectFrom(entries).entrySet()) {
      int size = entry.getValue().map(ByteString::size).orElse(0);
      if (size > request.longest()) {
        longest = Math.max(longest, size);
      } else {
        told.add(
            MetadataEntryNames.format(entry.getKey())
                + " "
                + entry.getValue().map(MetadataHandler::value).orElse("NIL"));
      }
    }
    if (!told.isEmpty()) {
      turn.send(
          "* METADATA "
              + turn.formatMailboxName(request.mailbox())
              + " ("
              + String.join(" ", told)
              + ")");
    }
    turn.ok(
        longest == 0
            ? ImapResponseCode.NONE
            : new ImapResponseCode("METADATA LONGENTRIES " + longest),
        "GETMETADATA completed");
  }

  /** A char an octet. */
  private static String value(ByteString value) {
    String text = value.decodeString(StandardCharsets.ISO_8859_1);
    if (text.length() <= MAX_QUOTED_LENGTH && text.chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
      return ImapFormatter.quoted(text);
    }
    return (text.indexOf('\0') < 0 ? "{" : "~{") + text.length() + "}\r\n" + text;
  }

  /** All values, or none (RFC 5464 4.3). */
  private static void change(
      ImapStepBuilder turn,
      MetadataRequest.SetMetadata change,
      AccountId owner,
      long number,
      FolderTree tree) {
    Map<String, Optional<ByteString>> values = new HashMap<>(change.values());
    if (values.values().stream()
        .flatMap(Optional::stream)
        .anyMatch(MetadataAnnotations::isTooLong)) {
      turn.no(
          new ImapResponseCode("METADATA MAXSIZE " + MetadataAnnotations.MAX_VALUE_LENGTH),
          "Value too long");
      return;
    }
    if (number == MetadataAnnotations.ACCOUNT
        && values.keySet().stream().anyMatch(MetadataEntryNames::isShared)) {
      turn.no(ImapResponseCode.NOPERM, "Shared server annotations are read-only");
      return;
    }
    Consumer<ImapStepBuilder> then = t -> t.ok("SETMETADATA completed");
    if (values.containsKey(MetadataEntryNames.SPECIAL_USE)) {
      String attribute =
          values.remove(MetadataEntryNames.SPECIAL_USE).map(ByteString::utf8String).orElse("");
      Optional<SpecialUse> use = MailboxManagementHandler.specialUse(attribute);
      boolean canHaveOne = number != MetadataAnnotations.ACCOUNT && number != MailboxId.INBOX;
      if (!canHaveOne || (use.isEmpty() && !attribute.isEmpty())) {
        turn.no(
            ImapResponseCode.USEATTR,
            "Unsupported special use: give at most one supported attribute, and none"
                + " for INBOX");
        return;
      }
      String name = tree.nameOf(change.mailbox());
      ImapEffect<Done> arrange =
          new ImapEffect.SetSpecialUse(owner, name, use, tree.folders().get(name).sortOrder());
      then = t -> t.ask(arrange, (u, done) -> u.ok("SETMETADATA completed"));
    }
    note(turn, owner, number, values, tree, then);
  }

  private static void note(
      ImapStepBuilder turn,
      AccountId owner,
      long number,
      Map<String, Optional<ByteString>> values,
      FolderTree tree,
      Consumer<ImapStepBuilder> then) {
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
        new ImapEffect.Annotate(owner, number, values, mailboxes),
        (t, isNoted) -> {
          if (isNoted) {
            then.accept(t);
          } else {
            t.no(new ImapResponseCode("METADATA TOOMANY"), "The account has too many annotations");
          }
        });
  }
}
