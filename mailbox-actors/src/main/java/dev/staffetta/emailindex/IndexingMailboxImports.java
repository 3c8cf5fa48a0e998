package dev.staffetta.emailindex;

import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.MessageOriginal;
import dev.staffetta.ports.MailboxImports;
import dev.staffetta.ports.MailboxImports.Status;
import dev.staffetta.ports.UidlTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates an account's email index while mail is imported, so that the first JMAP request
 * afterwards finds it ready. An import does not depend on it: what is missed here is indexed by
 * that request.
 */
public record IndexingMailboxImports(MailboxImports imports, ShardedEmailIndex index)
    implements MailboxImports {
  private static final Logger log = LoggerFactory.getLogger(IndexingMailboxImports.class);

  /** How long the end of a folder waits for the index, which then continues in the background. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  @Override
  public CompletionStage<Status> begin(MailboxId id, SourceFolder source) {
    return imports.begin(id, source);
  }

  @Override
  public CompletionStage<Status> append(
      MailboxId id, Status previous, Source<Incoming, ?> messages) {
    return imports
        .append(id, previous, messages)
        .thenApply(
            status -> {
              // Not awaited: the index catches up while the next messages arrive.
              update(id, status);
              return status;
            });
  }

  @Override
  public CompletionStage<Long> maxSizeInBytes(
      MailboxId id, Status previous, MessageOriginal original, long sizeSoFar) {
    return imports.maxSizeInBytes(id, previous, original, sizeSoFar);
  }

  @Override
  public CompletionStage<Status> amend(MailboxId id, Status previous, List<ImportRecord> records) {
    return imports.amend(id, previous, records);
  }

  @Override
  public CompletionStage<Status> finish(MailboxId id, SourceFolder source) {
    return imports
        .finish(id, source)
        .thenCompose(
            status ->
                status.position() == 0
                    ? CompletableFuture.completedStage(status)
                    : update(id, status)
                        .toCompletableFuture()
                        .completeOnTimeout(status, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Override
  public Source<ImportRecord, NotUsed> records(MailboxId id) {
    return imports.records(id);
  }

  @Override
  public CompletionStage<UidlTable> uidls(MailboxView view) {
    return imports.uidls(view);
  }

  private CompletionStage<Status> update(MailboxId id, Status status) {
    return index
        .update(id.account())
        .handle(
            (done, failure) -> {
              if (failure != null) {
                log.debug("Cannot index the messages imported into {}", id, failure);
              }
              return status;
            });
  }
}
