package dev.staffetta.imap;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.SelectionGuard;
import dev.staffetta.imap.acl.VisibleFoldersReader;
import dev.staffetta.imap.notify.FolderWatchers;
import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.imap.search.SearchMemory;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.search.SearchThreadResolver;
import dev.staffetta.imap.session.FolderWatchEvent;
import dev.staffetta.imap.session.ImapEffect;
import dev.staffetta.imap.session.ImapEnvironment;
import dev.staffetta.imap.session.ImapSession;
import dev.staffetta.imap.session.ImapStepBuilder;
import dev.staffetta.imap.session.SelectedMailboxEvent;
import dev.staffetta.imap.sort.MessageSorter;
import dev.staffetta.imap.sort.MessageThreader;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.imap.sort.ThreadList;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.mime.BinaryPolicy;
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
import dev.staffetta.wire.SessionBackchannel;
import dev.staffetta.wire.SessionInput;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.Materializer;

/**
 * The environment in which one connection's effects are executed. Mutable; used on the connection's
 * stream stage unless noted otherwise.
 */
final class ImapConnectionEnvironment implements ImapEnvironment {
  private static final Duration FIRST_PROGRESS_REPORT = Duration.ofSeconds(5);
  private static final Duration PROGRESS_REPORT_INTERVAL = Duration.ofSeconds(2);

  private final ImapSettings settings;
  private final ImapPorts ports;
  private final Materializer materializer;
  private final MessageSearcher searcher;
  private final MessageSorter sorter;
  private final MessageThreader threader;
  private final ReplyConsumptionTracker replyConsumption;
  private final SelectionGuard selectionGuard;
  private final VisibleFoldersReader visibleFolders;
  private final Map<Long, MailboxViewTracker> viewTrackers = new HashMap<>();
  private final SessionBackchannel<SessionInput<ImapStepBuilder>> session;

  /** The APPEND message being received, until it is handed over to be stored in a mailbox. */
  private Optional<Spool.Writer> incomingMessage = Optional.empty();

  /** Created at the first NOTIFY. */
  private Optional<FolderWatchers> watchers = Optional.empty();

  /** Volatile because the thread that completes the opening of a mailbox reads it. */
  private volatile boolean isClosed;

  ImapConnectionEnvironment(
      ImapSettings settings,
      ImapPorts ports,
      Materializer materializer,
      ReplyConsumptionTracker replyConsumption,
      SelectionGuard selectionGuard,
      SessionBackchannel<SessionInput<ImapStepBuilder>> session) {
    this.settings = settings;
    this.ports = ports;
    this.materializer = materializer;
    this.searcher =
        new MessageSearcher(
            ports.contents(),
            Optional.of(new SearchThreadResolver(ports.mails())),
            MemoryBudget.node(),
            materializer);
    this.sorter = new MessageSorter(searcher, ports.contents(), materializer);
    this.threader = new MessageThreader(searcher, ports.contents(), materializer);
    this.replyConsumption = replyConsumption;
    this.selectionGuard = selectionGuard;
    this.visibleFolders =
        new VisibleFoldersReader(ports.folders(), ports.sharing(), ports.accountData());
    this.session = session;
  }

  @Override
  public CompletionStage<ConnectionLogin> logIn(ClientCredentials credentials, InetAddress client) {
    return ConnectionLogin.authenticate(ports.accounts(), credentials, client, session);
  }

  @Override
  public Folders folders() {
    return ports.folders();
  }

  @Override
  public Sharing sharing() {
    return ports.sharing();
  }

  @Override
  public VisibleFoldersReader visibleFolders() {
    return visibleFolders;
  }

  @Override
  public CrossAccountCopy crossAccountCopy() {
    return new CrossAccountCopy(ports.contents(), ports.mailboxes(), materializer);
  }

  @Override
  public void watchRights(AccountId user, FolderAccess mailbox, long subscription) {
    selectionGuard.watch(
        user,
        mailbox,
        rights -> session.tell(new SelectedMailboxEvent.RightsChanged(subscription, rights)));
  }

  @Override
  public void stopWatchingRights() {
    selectionGuard.stop();
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public Quotas quotas() {
    return ports.quotas();
  }

  @Override
  public QuotaAdministration quotaAdministration() {
    return ports.quotaAdministration();
  }

  @Override
  public FolderWatchers folderWatchers() {
    if (watchers.isEmpty()) {
      watchers =
          Optional.of(
              new FolderWatchers(
                  ports,
                  (number, snapshot) -> session.tell(new FolderWatchEvent(number, snapshot))));
    }
    return watchers.get();
  }

  @Override
  public AccountDataStore accountData() {
    return ports.accountData();
  }

  @Override
  public Mailboxes mailboxes() {
    return ports.mailboxes();
  }

  @Override
  public ContentStore contents() {
    return ports.contents();
  }

  @Override
  public CompletionStage<OpenMailbox> open(
      MailboxId mailbox, Mailboxes.Access access, long subscription) {
    MailboxViewTracker viewTracker =
        new MailboxViewTracker(subscription, mailbox, ports.mailboxes(), session::tell);
    // A connection tracks only one mailbox at a time.
    viewTrackers.clear();
    viewTrackers.put(subscription, viewTracker);
    return ports
        .mailboxes()
        .open(mailbox, access, viewTracker::onEvent)
        .thenApply(
            open -> {
              if (isClosed) {
                open.close();
              }
              return open;
            });
  }

  @Override
  public void follow(long subscription, OpenMailbox open) {
    viewTrackers.get(subscription).onOpened(open);
  }

  @Override
  public Spool.Writer startMessage(AccountId owner, boolean isBinary) {
    BinaryPolicy policy = isBinary ? BinaryPolicy.STORED_WITHOUT_NUL : BinaryPolicy.STORED;
    Spool.Writer writer = ports.spool().paced(owner.key(), ports.spool().openMail(policy));
    incomingMessage = Optional.of(writer);
    return writer;
  }

  @Override
  public void handOver(Spool.Writer writer) {
    incomingMessage = Optional.empty();
  }

  @Override
  public CompletionStage<List<Integer>> search(SearchRequest request) {
    return reportingProgress(searcher.matches(request));
  }

  @Override
  public CompletionStage<Runnable> reserve(MemoryUse use, AccountId account, long bytes) {
    return searchMemory()
        .hold(use, account, bytes)
        .thenApplyAsync(release -> release, materializer.executionContext());
  }

  @Override
  public SearchMemory searchMemory() {
    return searcher.memory();
  }

  @Override
  public CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> order) {
    return reportingProgress(sorter.sort(request, order));
  }

  @Override
  public CompletionStage<ThreadList> thread(SearchRequest request, ThreadAlgorithm algorithm) {
    return reportingProgress(threader.thread(request, algorithm));
  }

  @Override
  public CompletionStage<SelectedMailboxEvent.ViewUpdated> viewAt(long subscription, long modseq) {
    return viewTrackers.get(subscription).awaitViewAt(modseq, settings.viewTimeout());
  }

  @Override
  public CompletionStage<ImapEffect.FetchOutcome> awaitConsumed(long ticket) {
    CompletionStage<ImapEffect.FetchOutcome> outcome = replyConsumption.outcomeOf(ticket);
    replyConsumption.forget(ticket);
    return outcome;
  }

  /**
   * Sends progress reports while a search runs. The socket is not read during a command, and a
   * half-closed client may still want the reply, so only a write reveals that the client has
   * disconnected, which cancels the search.
   */
  private <T> CompletionStage<T> reportingProgress(CompletionStage<T> result) {
    if (result.toCompletableFuture().isDone()) {
      return result;
    }
    Cancellable reports =
        materializer
            .system()
            .scheduler()
            .scheduleWithFixedDelay(
                FIRST_PROGRESS_REPORT,
                PROGRESS_REPORT_INTERVAL,
                () -> session.tell(ImapSession.stillSearching()),
                materializer.executionContext());
    return result.whenComplete((found, failure) -> reports.cancel());
  }

  /** Releases the connection's resources after it has closed. */
  void close() {
    isClosed = true;
    watchers.ifPresent(FolderWatchers::close);
    selectionGuard.stop();
    incomingMessage.ifPresent(Spool.Writer::discard);
    searcher.close();
    sorter.close();
    threader.close();
  }
}
