package dev.staffetta.imap;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.SelectionGuard;
import dev.staffetta.imap.acl.VisibleFoldersReader;
import dev.staffetta.imap.notify.FolderWatchers;
import dev.staffetta.imap.search.MessageSearcher;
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
import dev.staffetta.imap.sort.ThreadNode;
import dev.staffetta.mime.BinaryPolicy;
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
  private final SearchThreadResolver named;
  private final MessageSearcher search;
  private final MessageSorter sort;
  private final MessageThreader threads;
  private final ReplyConsumptionTracker taken;
  private final SelectionGuard guard;
  private final VisibleFoldersReader visibleFolders;
  private final Map<Long, MailboxViewTracker> followers = new HashMap<>();
  private final SessionBackchannel<SessionInput<ImapStepBuilder>> session;

  /** The message that comes in, until it is on its way into a mailbox. */
  private Optional<Spool.Writer> message = Optional.empty();

  /** Made at the first NOTIFY. */
  private Optional<FolderWatchers> watchers = Optional.empty();

  /** Read by whoever answers an opening. */
  private volatile boolean isClosed;

  ImapConnectionEnvironment(
      ImapSettings settings,
      ImapPorts ports,
      Materializer materializer,
      ReplyConsumptionTracker taken,
      SelectionGuard guard,
      SessionBackchannel<SessionInput<ImapStepBuilder>> session) {
    this.settings = settings;
    this.ports = ports;
    this.materializer = materializer;
    this.named = new SearchThreadResolver(ports.mails());
    this.search = new MessageSearcher(ports.contents(), materializer);
    this.sort = new MessageSorter(search, ports.contents(), materializer);
    this.threads = new MessageThreader(search, ports.contents(), materializer);
    this.taken = taken;
    this.guard = guard;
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
    guard.watch(
        user,
        mailbox,
        rights -> session.tell(new SelectedMailboxEvent.RightsChanged(subscription, rights)));
  }

  @Override
  public void stopWatchingRights() {
    guard.stop();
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
    MailboxViewTracker follower =
        new MailboxViewTracker(subscription, mailbox, ports.mailboxes(), session::tell);
    // Only one is followed at a time.
    followers.clear();
    followers.put(subscription, follower);
    return ports
        .mailboxes()
        .open(mailbox, access, follower::onEvent)
        .thenApply(
            open -> {
              if (open.view().messages().isLoaded()) {
                follower.onOpened(open);
              }
              if (isClosed) {
                open.close();
              }
              return open;
            });
  }

  @Override
  public void follow(long subscription, OpenMailbox open) {
    followers.get(subscription).onOpened(open);
  }

  @Override
  public Spool.Writer startMessage(boolean isBinary) {
    Spool.Writer writer =
        ports.spool().openMail(isBinary ? BinaryPolicy.STORED_WITHOUT_NUL : BinaryPolicy.STORED);
    message = Optional.of(writer);
    return writer;
  }

  @Override
  public void handOver(Spool.Writer writer) {
    message = Optional.empty();
  }

  @Override
  public CompletionStage<UidSet> search(SearchRequest request) {
    return reportingProgress(named.resolve(request).thenCompose(search::search));
  }

  @Override
  public CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> order) {
    return reportingProgress(named.resolve(request).thenCompose(known -> sort.sort(known, order)));
  }

  @Override
  public CompletionStage<List<ThreadNode>> thread(
      SearchRequest request, ThreadAlgorithm algorithm) {
    return reportingProgress(
        named.resolve(request).thenCompose(known -> threads.thread(known, algorithm)));
  }

  @Override
  public CompletionStage<SelectedMailboxEvent.ViewUpdated> viewAt(long subscription, long modseq) {
    return followers.get(subscription).awaitViewAt(modseq, settings.viewTimeout());
  }

  @Override
  public CompletionStage<ImapEffect.FetchOutcome> awaitConsumed(long ticket) {
    CompletionStage<ImapEffect.FetchOutcome> outcome = taken.outcomeOf(ticket);
    taken.forget(ticket);
    return outcome;
  }

  /**
   * The socket is not read during a command, and a client that has only closed its side may still
   * want the reply. Writing is how the server finds that it has gone, which cancels the search.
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

  /** The connection is gone. */
  void close() {
    isClosed = true;
    watchers.ifPresent(FolderWatchers::close);
    guard.stop();
    message.ifPresent(Spool.Writer::discard);
    search.close();
    sort.close();
    threads.close();
  }
}
