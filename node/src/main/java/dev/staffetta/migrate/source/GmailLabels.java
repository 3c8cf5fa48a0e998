package dev.staffetta.migrate.source;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.staffetta.migrate.source.ImapMessageList.Identity;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps the labels of a Gmail account's messages, which IMAP shows as folders, to keywords. */
final class GmailLabels {
  /** Each message's labels, by X-GM-MSGID. */
  private final SetMultimap<Long, Label> labelsByMessageId = HashMultimap.create(16, 2);

  private record Label(String folder, String keyword) {}

  /**
   * Reads the folders that are the user's labels, and Important.
   *
   * @param problems receives the reasons why labels may be missing
   */
  GmailLabels(
      ImapConnection connection, List<ImapFolderList.Entry> folders, Consumer<String> problems) {
    for (ImapFolderList.Entry folder : folders) {
      boolean isImportant = folder.has("\\Important");
      if (!folder.isSelectable() || (isBuiltIn(folder) && !isImportant)) {
        continue;
      }
      String name = String.join("/", folder.levels());
      // $Important is defined in RFC 8457 2.
      Label label =
          new Label(folder.raw(), isImportant ? "$Important" : MessageLabels.keyword(name));
      try {
        ImapMessageList list = ImapMessageList.read(connection, folder.raw(), Identity.GMAIL);
        list.entries().values().stream()
            .filter(entry -> entry.name() != 0)
            .forEach(entry -> labelsByMessageId.put(entry.name(), label));
      } catch (IOException e) {
        problems.accept("the label '" + name + "' cannot be read: " + SourceText.reason(e));
      }
    }
  }

  /** A message's labels, except the one of the folder that it is read from. */
  Set<String> keywords(long messageId, String folder) {
    return labelsByMessageId.get(messageId).stream()
        .filter(label -> !label.folder().equals(folder))
        .map(Label::keyword)
        .collect(Collectors.toSet());
  }

  /** Gmail translates the names of these folders, but not their attributes. */
  private static boolean isBuiltIn(ImapFolderList.Entry folder) {
    return folder.raw().equals("INBOX")
        || folder.use().isPresent()
        || Stream.of("\\All", "\\Flagged").anyMatch(folder::has);
  }
}
