package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.VisibleFoldersReader;
import dev.staffetta.imap.notify.FolderWatchers;
import dev.staffetta.imap.search.SearchMemory;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.imap.sort.ThreadList;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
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
  /** Authenticates the credentials and, on success, ties the login to this session. */
  CompletionStage<ConnectionLogin> logIn(ClientCredentials credentials, InetAddress client);

  Folders folders();

  Sharing sharing();

  VisibleFoldersReader visibleFolders();

  CrossAccountCopy crossAccountCopy();

  /**
   * Watches the user's rights on a selected mailbox of another account; changes become session
   * inputs.
   */
  void watchRights(AccountId user, FolderAccess mailbox, long subscription);

  void stopWatchingRights();

  /** Whether the connection has closed; thread-safe. */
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

  /** Starts delivering the events of a mailbox whose messages were loaded after it was opened. */
  void follow(long subscription, OpenMailbox open);

  /**
   * Starts spooling a message, which is discarded if the connection ends before {@link #handOver}.
   *
   * @param isBinary whether NUL octets in the message are significant
   */
  Spool.Writer startMessage(AccountId owner, boolean isBinary);

  /** Transfers a complete message to the caller, who must store and free it. */
  void handOver(Spool.Writer message);

  /** Returns the sequence numbers of the matching messages; aborted when the connection ends. */
  CompletionStage<List<Integer>> search(SearchRequest request);

  SearchMemory searchMemory();

  /**
   * Reserves memory until the returned action runs, and completes after the work that other
   * connections have queued. The budget so also limits how much of an account's work can queue.
   */
  CompletionStage<Runnable> reserve(MemoryUse use, AccountId account, long bytes);

  /**
   * Returns the sorted sequence numbers of the matching messages; aborted when the connection ends.
   */
  CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> order);

  /** Groups the matching messages into threads; aborted when the connection ends. */
  CompletionStage<ThreadList> thread(SearchRequest request, ThreadAlgorithm algorithm);

  /** Returns a subscription's view once it has reached a modseq, or the latest view on timeout. */
  CompletionStage<SelectedMailboxEvent.ViewUpdated> viewAt(long subscription, long modseq);

  /** Returns the outcome of the reply with this ticket, once the client has consumed it. */
  CompletionStage<ImapEffect.FetchOutcome> awaitConsumed(long ticket);
}
