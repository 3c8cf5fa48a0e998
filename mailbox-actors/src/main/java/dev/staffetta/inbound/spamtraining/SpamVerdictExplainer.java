package dev.staffetta.inbound.spamtraining;

import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.spam.SpamVerdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Explains in words why a message of an account is or is not classified as spam. */
public final class SpamVerdictExplainer {
  /** The latest of each folder that are looked through: who asks has just missed the message. */
  private static final int MAX_SEARCHED_PER_FOLDER = 5_000;

  private static final int BATCH_SIZE = 100;

  private final SpamFilterService readers;
  private final Mailboxes mailboxes;
  private final Folders folders;
  private final ContentStore contents;

  /**
   * Of one message.
   *
   * @param folder where it is
   * @param subject as it was sent
   * @param found what was written at its top when it came in, a field each
   * @param isOwn whether its reader writes to its author, or it answers him: then it is no junk
   * @param isJunk what his lessons say of it now
   * @param forJunk reasons in them, the strongest first
   * @param forGood likewise
   */
  public record VerdictExplanation(
      String folder,
      String subject,
      List<String> found,
      boolean isOwn,
      boolean isJunk,
      List<String> forJunk,
      List<String> forGood) {
    public VerdictExplanation {
      found = List.copyOf(found);
      forJunk = List.copyOf(forJunk);
      forGood = List.copyOf(forGood);
    }
  }

  public SpamVerdictExplainer(
      SpamFilterService readers, Mailboxes mailboxes, Folders folders, ContentStore contents) {
    this.readers = readers;
    this.mailboxes = mailboxes;
    this.folders = folders;
    this.contents = contents;
  }

  /**
   * Of the message with this Message-ID, angle brackets or not; empty: the account has none among
   * the latest of its folders.
   */
  public CompletionStage<Optional<VerdictExplanation>> of(AccountId account, String messageId) {
    String wanted = withoutBrackets(messageId);
    return folders.tree(account).thenCompose(tree -> find(account, places(tree), wanted));
  }

  private static String withoutBrackets(String messageId) {
    return messageId.strip().replaceAll("^<|>$", "");
  }

  private record MessageLocation(String name, MailboxId mailbox) {}

  /** Junk first: mostly somebody looks for what he did not get. */
  private static List<MessageLocation> places(FolderTree tree) {
    return tree.folders().entrySet().stream()
        .sorted(
            Comparator.comparing(
                (Map.Entry<String, FolderTree.Folder> folder) ->
                    !folder.getValue().use().equals(Optional.of(SpecialUse.JUNK))))
        .flatMap(
            folder ->
                folder.getValue().mailbox().stream()
                    .map(mailbox -> new MessageLocation(folder.getKey(), mailbox)))
        .toList();
  }

  private CompletionStage<Optional<VerdictExplanation>> find(
      AccountId account, List<MessageLocation> places, String wanted) {
    if (places.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    MessageLocation first = places.get(0);
    return mailboxes
        .view(first.mailbox())
        .thenCompose(
            view -> {
              List<ContentId> all =
                  new ArrayList<>(
                      view.messages().stream()
                          .skip(Math.max(0, view.messages().size() - MAX_SEARCHED_PER_FOLDER))
                          .map(Message::content)
                          .toList());
              Collections.reverse(all);
              return find(account, first, all, wanted);
            })
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedStage(found)
                    : find(account, places.subList(1, places.size()), wanted));
  }

  private CompletionStage<Optional<VerdictExplanation>> find(
      AccountId account, MessageLocation place, List<ContentId> messages, String wanted) {
    if (messages.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    List<ContentId> next = messages.subList(0, Math.min(BATCH_SIZE, messages.size()));
    return contents
        .summariesOfExisting(account, next)
        .thenCompose(
            summaries -> {
              for (int i = 0; i < summaries.size(); i++) {
                Optional<MessageSummary> summary =
                    summaries.get(i).filter(message -> isWanted(message, wanted));
                if (summary.isPresent()) {
                  return explain(account, place, next.get(i), summary.get())
                      .thenApply(Optional::of);
                }
              }
              return find(account, place, messages.subList(next.size(), messages.size()), wanted);
            });
  }

  private static boolean isWanted(MessageSummary message, String wanted) {
    return message
        .envelope()
        .messageId()
        .filter(id -> withoutBrackets(id).equals(wanted))
        .isPresent();
  }

  private CompletionStage<VerdictExplanation> explain(
      AccountId account, MessageLocation place, ContentId content, MessageSummary summary) {
    return readers
        .featuresOf(account, content, summary)
        .thenCompose(
            message ->
                readers
                    .verdict(account, message)
                    .thenCombine(readers.isFromContact(account, message), Assessment::new))
        .thenCombine(
            contents.readSmall(
                account,
                content,
                0,
                (int) Math.min(ContentStore.MAX_SMALL_BYTES, summary.headerSize())),
            (said, header) ->
                new VerdictExplanation(
                    place.name(),
                    summary.envelope().subject().orElse(""),
                    found(header),
                    said.isOwn(),
                    said.verdict().isJunk(),
                    reasons(said.verdict(), true),
                    reasons(said.verdict(), false)));
  }

  private record Assessment(SpamVerdict verdict, boolean isOwn) {}

  private static List<String> reasons(SpamVerdict verdict, boolean isForJunk) {
    return verdict.reasons().stream()
        .filter(reason -> reason.indicatesSpam() == isForJunk)
        .map(SpamVerdict.Reason::toString)
        .toList();
  }

  /** What this server wrote of its checks; that ends with its Received field. */
  private static List<String> found(ByteString header) {
    List<String> found = new ArrayList<>();
    boolean[] isOthers = {false};
    HeaderFieldReader fields =
        new HeaderFieldReader(
            (name, value) -> {
              isOthers[0] |= name.equals("received");
              if (!isOthers[0]
                  && (name.equals("authentication-results") || name.equals("x-staffetta-junk"))) {
                found.add(value.replaceAll("\\s+", " "));
              }
            });
    fields.offer(header.toArrayUnsafe());
    fields.finish();
    return found;
  }
}
