package dev.staffetta.jmap.mail;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the summaries of many emails, in the batches in which they are delivered, and keeps only
 * the values derived from them, since the summary of an inbound message can take a megabyte.
 */
public record EmailSummaryReader(ContentStore contents, AccountId account) {
  /** Makes something of mails whose summaries came together; empty: the content is gone. */
  public interface BatchMapper<T> {
    CompletionStage<List<T>> apply(List<ContentId> mails, List<Optional<MessageSummary>> summaries);
  }

  /** What is made of each, in the order of the mails. */
  public <T> CompletionStage<List<T>> read(List<ContentId> mails, BatchMapper<T> use) {
    return read(mails, use, new ArrayList<>(mails.size()));
  }

  private <T> CompletionStage<List<T>> read(
      List<ContentId> mails, BatchMapper<T> use, List<T> made) {
    if (mails.isEmpty()) {
      return CompletableFuture.completedStage(made);
    }
    return contents
        .summariesOfExisting(account, mails)
        .thenCompose(
            summaries -> {
              int count = summaries.size();
              return use.apply(mails.subList(0, count), summaries)
                  .thenCompose(
                      some -> {
                        made.addAll(some);
                        return read(mails.subList(count, mails.size()), use, made);
                      });
            });
  }
}
