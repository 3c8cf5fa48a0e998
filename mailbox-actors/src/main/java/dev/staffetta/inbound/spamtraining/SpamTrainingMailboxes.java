package dev.staffetta.inbound.spamtraining;

import dev.staffetta.mailbox.ForwardingMailboxes;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the mailboxes to train the spam filter when a user moves or copies messages into or out of
 * Junk, or sets the keywords that mail clients use for spam.
 */
public record SpamTrainingMailboxes(Mailboxes mailboxes, Folders folders, SpamFilterService readers)
    implements ForwardingMailboxes {
  private static final Logger log = LoggerFactory.getLogger(SpamTrainingMailboxes.class);

  /** Of one command: who moves thousands tidies up. */
  private static final int MAX_TRAINING_SAMPLES = 50;

  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());

  private static final Set<String> JUNK = Set.of("$junk", "junk");
  private static final Set<String> ANSWERED = Set.of("\\answered");
  private static final Set<String> GOOD = Set.of("$notjunk", "notjunk", "nonjunk");

  @Override
  public CompletionStage<Stored> store(
      MailboxId id, UidSet uids, StoreMode mode, Set<String> flags, Optional<Long> unchangedSince) {
    boolean isJunk = hasAny(flags, JUNK);
    boolean isSaid = mode != StoreMode.REMOVE && isJunk != hasAny(flags, GOOD);
    return noted(isSaid && readers.isEnabled(), id, () -> judged(id, uids, isJunk))
        .thenCompose(done -> mailboxes.store(id, uids, mode, flags, unchangedSince))
        .thenApply(
            stored -> {
              if (mode != StoreMode.REMOVE && hasAny(flags, ANSWERED)) {
                answered(id, uids);
              }
              return stored;
            });
  }

  /** Whoever gets an answer is welcome from then on. */
  private void answered(MailboxId id, UidSet uids) {
    mailboxes
        .contents(id, uids, MAX_TRAINING_SAMPLES)
        .thenCompose(answered -> readers.onAnswered(id.account(), answered))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                log.info(
                    "{}: cannot determine whom the user replied to: {}", id, failure.toString());
              }
            });
  }

  private static boolean hasAny(Collection<String> flags, Set<String> wanted) {
    return flags.stream().anyMatch(flag -> wanted.contains(flag.toLowerCase(Locale.ROOT)));
  }

  @Override
  public CompletionStage<Copied> copy(
      MailboxId from, UidSet uids, MailboxId to, ContentId operation) {
    return noted(from, uids, to).thenCompose(done -> mailboxes.copy(from, uids, to, operation));
  }

  @Override
  public CompletionStage<Copied> move(
      MailboxId from, UidSet uids, MailboxId to, ContentId operation) {
    return noted(from, uids, to).thenCompose(done -> mailboxes.move(from, uids, to, operation));
  }

  /** What one puts into another's folders says nothing of one's own mail. */
  private CompletionStage<Done> noted(MailboxId from, UidSet uids, MailboxId to) {
    return noted(
        from.account().equals(to.account()),
        from,
        () -> folders.tree(from.account()).thenCompose(tree -> judged(tree, from, uids, to)));
  }

  /** What goes out of Junk into the bin says nothing. */
  private CompletionStage<Done> judged(FolderTree tree, MailboxId from, UidSet uids, MailboxId to) {
    boolean isJunk = has(tree, to, SpecialUse.JUNK);
    return isJunk == has(tree, from, SpecialUse.JUNK) || has(tree, to, SpecialUse.TRASH)
        ? DONE
        : mailboxes
            .contents(from, uids, MAX_TRAINING_SAMPLES)
            .thenCompose(moved -> moved(from.account(), moved, isJunk));
  }

  /** Only a move grants a forwarder trust: mail clients set the keywords by themselves, too. */
  private CompletionStage<Done> moved(AccountId account, List<ContentId> messages, boolean isJunk) {
    if (messages.isEmpty()) {
      return DONE;
    }
    return (readers.isEnabled() ? readers.onLabeled(account, messages, isJunk) : DONE)
        .thenCombine(readers.onMoved(account, messages, isJunk), (trained, noted) -> noted);
  }

  private static boolean has(FolderTree tree, MailboxId mailbox, SpecialUse use) {
    return tree.folders().values().stream()
        .anyMatch(
            folder ->
                folder.mailbox().equals(Optional.of(mailbox))
                    && folder.use().equals(Optional.of(use)));
  }

  private CompletionStage<Done> judged(MailboxId mailbox, UidSet uids, boolean isJunk) {
    return mailboxes
        .contents(mailbox, uids, MAX_TRAINING_SAMPLES)
        .thenCompose(
            judged ->
                judged.isEmpty() ? DONE : readers.onLabeled(mailbox.account(), judged, isJunk));
  }

  /**
   * Notes what a command says of junk before it is carried out: so nothing is lost whenever the
   * node dies. The command waits a little for that, and never fails with it.
   */
  private static CompletionStage<Done> noted(
      boolean isSaid, MailboxId mailbox, Supplier<CompletionStage<Done>> note) {
    return isSaid
        ? DONE.thenCompose(done -> note.get())
            .exceptionally(
                failure -> {
                  log.info(
                      "{}: cannot train the spam filter from user actions: {}", mailbox, failure);
                  return Done.getInstance();
                })
            .toCompletableFuture()
            .copy()
            .completeOnTimeout(
                Done.getInstance(),
                SpamFeedbackDispatcher.TIMEOUT.toMillis(),
                TimeUnit.MILLISECONDS)
        : DONE;
  }
}
