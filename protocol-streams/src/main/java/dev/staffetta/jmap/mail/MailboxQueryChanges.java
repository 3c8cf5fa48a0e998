package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.QueryChangesArguments;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.EmailIndex.Folder;
import dev.staffetta.ports.EmailIndex.FolderChanges;
import dev.staffetta.ports.EmailIndex.FolderList;
import dev.staffetta.ports.Folders;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code Mailbox/queryChanges} (RFC 8621 2.4). */
final class MailboxQueryChanges implements JmapMethod {
  @Override
  public String name() {
    return "Mailbox/queryChanges";
  }

  @Override
  public JmapCapability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    QueryChangesArguments call = QueryChangesArguments.read(arguments, context);
    EmailIndex mails = context.ports().mails();
    // The list comes first: what changes after it is told here, and once more the next time.
    return mails
        .folders(context.account())
        .thenCompose(
            now ->
                ChangesArguments.orCannotCalculate(
                        mails.folderChanges(
                            context.account(), call.sinceQueryState(), EmailIndex.MAX_BATCH_SIZE))
                    .thenApply(
                        changes ->
                            JmapMethodResult.of(
                                call.response(
                                    context,
                                    now.state(),
                                    ids(changes.created().stream()),
                                    touched(changes, now),
                                    MailboxQuery.list(
                                        now, call.filter(), call.sort(), arguments)))));
  }

  private static Set<String> ids(Stream<Long> folders) {
    return folders.map(JmapMailIds::ofFolder).collect(Collectors.toSet());
  }

  /** Older mailboxes whose place may be another one; no query asks for what is in them. */
  private static Set<String> touched(FolderChanges changes, FolderList now) {
    if (changes.hasMore()) {
      throw ChangesArguments.cannotCalculate();
    }
    Set<Long> touched = new HashSet<>(changes.created());
    if (!changes.isOnlyCounts()) {
      touched.addAll(changes.updated());
    }
    // In a tree, what is below a mailbox goes with it.
    List<String> prefixes =
        now.folders().stream()
            .filter(folder -> touched.contains(folder.id()))
            .map(folder -> folder.name() + Folders.DELIMITER)
            .toList();
    Stream<Long> below =
        now.folders().stream()
            .filter(folder -> prefixes.stream().anyMatch(folder.name()::startsWith))
            .map(Folder::id);
    return ids(
        Stream.of(touched.stream(), below, changes.destroyed().stream())
            .flatMap(ids -> ids)
            .filter(id -> !changes.created().contains(id)));
  }
}
