package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.jmap.mail.JmapMailIds;
import dev.staffetta.jmap.sharing.MailboxRights;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.EmailIndex.Folder;
import dev.staffetta.ports.EmailIndex.FolderList;
import dev.staffetta.smtp.submission.DirectSubmission;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The special handling of a submission that a user makes in a team's account. */
final class TeamSubmission {
  private static final Logger LOG = LoggerFactory.getLogger(TeamSubmission.class);

  /**
   * The property of a stored submission that holds the user's account key; clients never see it.
   */
  static final String SENT_BY = "sentBy";

  private TeamSubmission() {}

  /** Records who makes a new submission, unless that is the account's owner. */
  static void sign(ObjectNode submission, JmapCallContext context) {
    if (!context.access().isOwn()) {
      submission.put(SENT_BY, context.user().key());
    }
  }

  /**
   * The submission port acting for the user who made this submission, whose grant is checked when
   * sending.
   */
  static CompletionStage<DirectSubmission> submitter(JmapPorts ports, ObjectNode submission) {
    return submission.has(SENT_BY)
        ? ports
            .directory()
            .withCurrentAddress(AccountId.ofKey(submission.get(SENT_BY).asText()))
            .thenApply(ports.submission()::by)
        : CompletableFuture.completedStage(ports.submission());
  }

  /** A read-only member may cancel and destroy only their own submissions. */
  static ObjectNode requireChangeable(ObjectNode submission, JmapCallContext context) {
    if (MailboxRights.isReadOnly(context.access())
        && !submission.path(SENT_BY).asText().equals(context.user().key())) {
      throw new SetErrorException("forbidden", "this submission is another user's");
    }
    return submission;
  }

  /**
   * Files a sent email into the team's Sent folder, unless it is already there. Never fails, since
   * the email has been sent.
   *
   * @param ports not limited to the user's rights: a read-only member's mail is filed too
   * @param willBeDestroyed whether the original will be destroyed, so that the copy must be a
   *     separate email
   */
  static CompletionStage<Void> fileCopy(
      JmapPorts ports, AccountId team, ObjectNode submission, boolean willBeDestroyed) {
    if (!submission.has(SENT_BY)) {
      return CompletableFuture.completedStage(null);
    }
    ContentId email = JmapMailIds.parseEmailId(submission.path("emailId").asText()).orElseThrow();
    return ports
        .contents()
        .summaries(team, List.of(email))
        .thenApply(summaries -> new StoredMessageAdapter(ports, team, email, summaries.get(0)))
        .thenCompose(
            message ->
                ports
                    .mails()
                    .folders(team)
                    .thenApply(TeamSubmission::sentFolder)
                    .thenCompose(
                        sent ->
                            willBeDestroyed || sent.isEmpty()
                                ? ports.submission().fileCopy(team, message)
                                : addTo(new MailboxId(team, sent.get()), message, ports))
                    // That copy can wait until the team has room.
                    .exceptionallyCompose(failure -> ports.submission().fileCopy(team, message)))
        .exceptionally(
            failure -> {
              LOG.warn(
                  "Cannot file a sent message in the Sent folder of {}: {}",
                  team,
                  failure.toString());
              return null;
            });
  }

  private static Optional<Long> sentFolder(FolderList all) {
    return all.folders().stream()
        .filter(folder -> folder.id() > 0 && folder.use().equals(Optional.of(SpecialUse.SENT)))
        .map(Folder::id)
        .min(Comparator.naturalOrder());
  }

  /**
   * Adds the same email to Sent, so that a client that later moves it there creates no duplicate.
   */
  private static CompletionStage<Void> addTo(
      MailboxId sent, StoredMessageAdapter message, JmapPorts ports) {
    return ports
        .mails()
        .emails(sent.account(), List.of(message.content()))
        .thenApply(
            found ->
                found.mails().stream()
                    .flatMap(email -> email.places().stream())
                    .noneMatch(location -> location.mailbox() == sent.number()))
        .thenCombine(
            ports.directory().hasRoom(sent.account(), message.size()),
            (isMissing, hasRoom) -> {
              if (isMissing && !hasRoom) {
                throw new Refusal(Refusal.Code.OVERQUOTA, "the account is over its quota");
              }
              return isMissing;
            })
        .thenCompose(
            isMissing ->
                isMissing
                    ? ports
                        .mailboxes()
                        .append(sent, message, Set.of("\\Seen"), Instant.now())
                        .thenAccept(appended -> {})
                    : CompletableFuture.completedStage(null));
  }
}
