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
   * A mail's thread, once and for all.
   *
   * @param links hashes of identifiers by which others may find into the thread
   */
  record ThreadAssignment(ContentId mail, long thread, List<Long> links) {
    public ThreadAssignment {
      links = List.copyOf(links);
    }
  }

  /**
   * How often things were changed: what has the same number as before is the same.
   *
   * @param account its folder tree with it
   * @param mailboxes by their numbers
   */
  record Versions(long account, Map<Long, Long> mailboxes) {
    public Versions {
      mailboxes = Map.copyOf(mailboxes);
    }
  }

  /**
   * The versions of now: no lower than those of any change that was answered to anybody before the
   * call.
   */
  CompletionStage<Versions> versions(Collection<Long> mailboxes);

  /** Tells all mails whose threads are known, in any order. */
  CompletionStage<Done> threads(Consumer<ThreadAssignment> known);

  /** The threads of some mails, as far as they are known, in the order asked for. */
  CompletionStage<List<Optional<ThreadAssignment>>> threads(List<ContentId> mails);

  /** Keeps threads; done when no node's death can undo it. */
  CompletionStage<Done> saveThreads(List<ThreadAssignment> threads);

  /** What went out of sight in a mailbox, or came back, after a modseq; in that order. */
  CompletionStage<List<VisibilityChange>> visibilityChanges(long mailbox, long sinceModseq);
}
