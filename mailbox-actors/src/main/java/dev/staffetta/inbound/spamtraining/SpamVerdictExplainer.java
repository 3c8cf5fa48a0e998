package dev.staffetta.inbound.spamtraining;

import com.google.common.collect.Lists;
import dev.staffetta.async.Stages;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MessageScans;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SpamSignal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Explains in words why a message of an account is or is not classified as spam. */
public final class SpamVerdictExplainer {
  /**
   * How many of each folder's latest messages are searched; the message in question is usually
   * recent.
   */
  private static final int MAX_SEARCHED_PER_FOLDER = 5_000;

  private static final int BATCH_SIZE = 100;

  private final SpamFilterService spamFilter;
  private final Mailboxes mailboxes;
  private final Folders folders;
  private final ContentStore contents;
  private final Materializer materializer;

  /**
   * The explanation for one message.
   *
   * @param folder the folder that holds it
   * @param subject as it was sent
   * @param found the check results that this server added to its header, one per field
   * @param isOwn whether it is from one of the user's contacts or replies to them; then it is never
   *     junk
   * @param isJunk whether its score reaches the threshold now
   * @param forJunk the evidence for spam, strongest first
   * @param forGood the evidence for ham, strongest first
   * @param score its score now, without the signals about its sender, which only {@code found} has
   */
  public record VerdictExplanation(
      String folder,
      String subject,
      List<String> found,
      boolean isOwn,
      boolean isJunk,
      List<String> forJunk,
      List<String> forGood,
      double score,
      int threshold) {
    public VerdictExplanation {
      found = List.copyOf(found);
      forJunk = List.copyOf(forJunk);
      forGood = List.copyOf(forGood);
    }
  }

  public SpamVerdictExplainer(
      SpamFilterService spamFilter,
      Mailboxes mailboxes,
      Folders folders,
      ContentStore contents,
      Materializer materializer) {
    this.spamFilter = spamFilter;
    this.mailboxes = mailboxes;
    this.folders = folders;
    this.contents = contents;
    this.materializer = materializer;
  }

  /**
   * Explains the message with this Message-ID, with or without angle brackets; empty if it is not
   * among the latest of any folder.
   */
  public CompletionStage<Optional<VerdictExplanation>> of(AccountId account, String messageId) {
    String wantedId = withoutBrackets(messageId);
    return folders.tree(account).thenCompose(tree -> find(account, searchOrder(tree), wantedId));
  }

  private static String withoutBrackets(String messageId) {
    return messageId.strip().replaceAll("^<|>$", "");
  }

  private record MessageLocation(String name, MailboxId mailbox) {}

  /** The folders to search, Junk first, since users mostly look for mail that they missed. */
  private static List<MessageLocation> searchOrder(FolderTree tree) {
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
      AccountId account, List<MessageLocation> locations, String wantedId) {
    AtomicReference<Optional<VerdictExplanation>> found = new AtomicReference<>(Optional.empty());
    return Stages.each(
            locations,
            location ->
                found.get().isPresent()
                    ? Stages.done()
                    : mailboxes
                        .view(location.mailbox())
                        .thenCompose(view -> latestFirst(view.messages()))
                        .thenCompose(latest -> find(account, location, latest, wantedId))
                        .thenAccept(found::set))
        .thenApply(done -> found.get());
  }

  private CompletionStage<Optional<VerdictExplanation>> find(
      AccountId account, MessageLocation location, List<ContentId> messages, String wantedId) {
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
                    summaries.get(i).filter(message -> isWanted(message, wantedId));
                if (summary.isPresent()) {
                  return explain(account, location, next.get(i), summary.get())
                      .thenApply(Optional::of);
                }
              }
              return find(
                  account, location, messages.subList(next.size(), messages.size()), wantedId);
            });
  }

  private static CompletionStage<List<ContentId>> latestFirst(MessageTable messages) {
    int skipped = Math.max(0, messages.size() - MAX_SEARCHED_PER_FOLDER);
    List<ContentId> latest = new ArrayList<>();
    return MessageScans.forEach(
            messages,
            messages.spansOfNumbers(UidSet.range(skipped + 1L, Integer.MAX_VALUE)),
            summary -> true,
            row -> latest.add(row.content()))
        .thenApply(done -> Lists.reverse(latest));
  }

  private static boolean isWanted(MessageSummary message, String wantedId) {
    return message
        .envelope()
        .messageId()
        .filter(id -> withoutBrackets(id).equals(wantedId))
        .isPresent();
  }

  private CompletionStage<VerdictExplanation> explain(
      AccountId account, MessageLocation location, ContentId content, MessageSummary summary) {
    return contents
        .readSmall(
            account, content, 0, (int) Math.min(ContentStore.MAX_SMALL_BYTES, summary.headerSize()))
        .thenApply(SpamVerdictExplainer::checkResults)
        .thenCompose(
            found ->
                LazyMessageFeatures.of(contents, account, content, summary, materializer)
                    .thenCompose(message -> explain(account, location, message, found)));
  }

  private CompletionStage<VerdictExplanation> explain(
      AccountId account,
      MessageLocation location,
      LazyMessageFeatures message,
      List<String> found) {
    // Mail without results came from a trusted network or a user, so no untrained signals applied.
    Optional<List<SpamSignal>> origin = found.isEmpty() ? Optional.empty() : Optional.of(List.of());
    return spamFilter
        .score(account, origin, message)
        .thenCombine(
            spamFilter.isFromContact(account, message),
            (verdict, isFromContact) ->
                new VerdictExplanation(
                    location.name(),
                    message.summary().envelope().subject().orElse(""),
                    found,
                    isFromContact,
                    verdict.isSpam(),
                    reasons(verdict, true),
                    reasons(verdict, false),
                    verdict.score().total(),
                    verdict.threshold()));
  }

  private static List<String> reasons(SpamClassification verdict, boolean isForJunk) {
    return verdict.score().signals().stream()
        .filter(signal -> (signal.points() > 0) == isForJunk)
        .sorted(Comparator.comparingDouble(signal -> -Math.abs(signal.points())))
        .map(SpamClassification::describe)
        .toList();
  }

  /** The check results that this server added, which precede its Received field. */
  private static List<String> checkResults(ByteString header) {
    List<String> found = new ArrayList<>();
    boolean[] isPastOwnFields = {false};
    HeaderFieldReader fields =
        new HeaderFieldReader(
            (name, value) -> {
              isPastOwnFields[0] |= name.equals("received");
              if (!isPastOwnFields[0]
                  && (name.equals("authentication-results") || name.equals("x-staffetta-junk"))) {
                found.add(value.replaceAll("\\s+", " "));
              }
            });
    fields.offer(header.toArrayUnsafe());
    fields.finish();
    return found;
  }
}
