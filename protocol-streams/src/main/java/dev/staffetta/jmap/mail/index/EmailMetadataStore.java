package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.VisibilityChange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;

/** Stores the data about an account's emails that is kept outside its mailboxes. */
public interface EmailMetadataStore {
  /**
   * The permanent assignment of an email to a thread.
   *
   * @param links hashes of the identifiers by which other emails may join the thread
   */
  record ThreadAssignment(ContentId mail, long thread, List<Long> links) {
    public ThreadAssignment {
      links = List.copyOf(links);
    }
  }

  /**
   * Change counters: an equal version means that nothing has changed.
   *
   * @param account the version of the account, including its folder tree
   * @param mailboxes by mailbox number
   */
  record Versions(long account, Map<Long, Long> mailboxes) {
    public Versions {
      mailboxes = Map.copyOf(mailboxes);
    }
  }

  /** The current versions, which reflect at least every change acknowledged before this call. */
  CompletionStage<Versions> versions(Collection<Long> mailboxes);

  /** Passes all stored thread assignments to the consumer, in the order of the email ids. */
  CompletionStage<Done> threads(Consumer<ThreadAssignment> consumer);

  /** The stored thread assignments of the given emails, in the same order. */
  CompletionStage<List<Optional<ThreadAssignment>>> threads(List<ContentId> mails);

  /**
   * Stores thread assignments; completes once they would survive the loss of a node, or with false
   * if the disk has no room for them.
   */
  CompletionStage<Boolean> saveThreads(List<ThreadAssignment> threads);

  /** The visibility changes in a mailbox after a modseq, in modseq order. */
  CompletionStage<List<VisibilityChange>> visibilityChanges(long mailbox, long sinceModseq);
}
