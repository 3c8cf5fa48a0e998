package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.VisibleFoldersReader;
import dev.staffetta.imap.notify.FolderWatchers;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.imap.sort.ThreadNode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.CrossAccountCopy;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.ports.QuotaAdministration;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Sharing;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.wire.ConnectionLogin;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The environment in which an {@link ImapEffect} is executed: the ports and the session's
 * connection.
 */
public interface ImapEnvironment {
  /** Is this the password? Then the login is the session's. */
  CompletionStage<ConnectionLogin> logIn(ClientCredentials credentials, InetAddress client);

  Folders folders();

  Sharing sharing();

  VisibleFoldersReader visibleFolders();

  CrossAccountCopy crossAccountCopy();

  /** Makes the user's rights on a selected mailbox of another account the session's inputs. */
  void watchRights(AccountId user, FolderAccess mailbox, long subscription);

  void stopWatchingRights();

  /** Whether the connection is gone; thread-safe. */
  boolean isClosed();

  Quotas quotas();

  QuotaAdministration quotaAdministration();

  /** The connection's watchers for NOTIFY, whose snapshots become the session's inputs. */
  FolderWatchers folderWatchers();

  AccountDataStore accountData();

  Mailboxes mailboxes();

  ContentStore contents();

  /**
   * Opens a mailbox whose events become the session's inputs. If its messages are not loaded, the
   * events wait for {@link #follow}.
   */
  CompletionStage<OpenMailbox> open(MailboxId mailbox, Mailboxes.Access access, long subscription);

  /** The messages of a mailbox that was opened without them are loaded now. */
  void follow(long subscription, OpenMailbox open);

  /**
   * Starts a message, which is discarded if the connection ends before it is placed.
   *
   * @param isBinary whether a NUL in it means something
   */
  Spool.Writer startMessage(boolean isBinary);

  /** The message is whole; whoever places it frees it. */
  void handOver(Spool.Writer message);

  /** Searches; stops when the connection ends. */
  CompletionStage<UidSet> search(SearchRequest request);

  /** Searches and sorts: sequence numbers; stops when the connection ends. */
  CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> order);

  /** Searches and makes conversations; stops when the connection ends. */
  CompletionStage<List<ThreadNode>> thread(SearchRequest request, ThreadAlgorithm algorithm);

  /** How a mailbox stands once the events of a subscription got to a modseq, or time is up. */
  CompletionStage<SelectedMailboxEvent.ViewUpdated> viewAt(long subscription, long modseq);

  /** What became of the reply with a ticket. */
  CompletionStage<ImapEffect.FetchOutcome> awaitConsumed(long ticket);
}
