package dev.staffetta.imap.session;

import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.Conversation;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Notes;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.Login;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The environment in which an {@link Effect} is executed: the ports and the session's connection.
 */
public interface Surroundings {
  /** Is this the password? Then the login is the session's. */
  CompletionStage<Login> logIn(String user, String password, InetAddress client);

  Folders folders();

  Quotas quotas();

  Notes notes();

  Mailboxes mailboxes();

  Contents contents();

  /** Opens a mailbox whose events become the session's inputs. */
  CompletionStage<OpenMailbox> open(MailboxId mailbox, Mailboxes.Access access, long subscription);

  /**
   * Starts a message, which is discarded if the connection ends before it is placed.
   *
   * @param isBinary whether a NUL in it means something
   */
  Spool.Writer startMessage(boolean isBinary);

  /** The message is whole; whoever places it frees it. */
  void placing(Spool.Writer message);

  /** Searches; stops when the connection ends. */
  CompletionStage<UidSet> search(SearchRequest request);

  /** Searches and sorts: sequence numbers; stops when the connection ends. */
  CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> order);

  /** Searches and makes conversations; stops when the connection ends. */
  CompletionStage<List<Conversation>> thread(SearchRequest request, ThreadAlgorithm algorithm);

  /** How a mailbox stands once the events of a subscription got to a modseq, or time is up. */
  CompletionStage<Input.Stands> viewAt(long subscription, long modseq);

  /** What became of the reply with a ticket. */
  CompletionStage<Effect.Taken> taken(long ticket);
}
