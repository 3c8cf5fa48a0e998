package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.OtherUsersNamespace;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.ImapCommandVisitor;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import java.util.List;
import java.util.Optional;

/**
 * Dispatches each command: those that take a few lines are handled here, the others in their own
 * classes.
 */
final class ImapCommandHandler implements ImapCommandVisitor {
  private final ImapStepBuilder step;

  private ImapCommandHandler(ImapStepBuilder step) {
    this.step = step;
  }

  /** Starts a parsed command, if it is valid in the session's state. */
  static void begin(ImapStepBuilder step, String tag, ImapCommand command) {
    begin(step, tag, expungePolicy(command), isByUid(command));
    Notifier.onCommand(step, command);
    ImapState state = step.state();
    if (command instanceof ImapCommand.NotAuthenticated && state.isAuthenticated()) {
      step.bad("Already logged in");
    } else if (command instanceof ImapCommand.Authenticated && !state.isAuthenticated()) {
      step.bad("Log in first");
    } else if (command instanceof ImapCommand.Selected && state.selection().isEmpty()) {
      step.bad(state.isAuthenticated() ? "Select a mailbox first" : "Log in first");
    } else if (state.isUidOnly() && UidOnlyCheck.usesSequenceNumbers(command)) {
      UidOnlyCheck.reject(step);
    } else {
      RightsCheck.refreshSelection(step, command, t -> command.accept(new ImapCommandHandler(t)));
    }
  }

  /** Records that the command with this tag is running. */
  static void begin(
      ImapStepBuilder step, String tag, MailboxUpdates.ExpungePolicy expunges, boolean isByUid) {
    step.state(
        step.state()
            .withRunningCommand(
                Optional.of(new ImapState.RunningCommand(tag, expunges, isByUid, List.of()))));
  }

  /** Answers a malformed command with BAD. */
  static void rejectMalformed(ImapStepBuilder step, Optional<String> tag, String reason) {
    if (tag.isPresent()) {
      begin(step, tag.get(), MailboxUpdates.ExpungePolicy.KEPT_BACK, false);
      step.bad(reason);
    } else {
      step.untaggedBad(reason);
    }
  }

  /**
   * Returns a command's expunge policy. EXPUNGE is not sent during FETCH, STORE or SEARCH (RFC 3501
   * 7.4.1), nor during SORT or THREAD, unless they are by UID.
   */
  private static MailboxUpdates.ExpungePolicy expungePolicy(ImapCommand command) {
    boolean defersExpunges =
        (command instanceof ImapCommand.Fetch fetch && !fetch.byUid())
            || (command instanceof ImapCommand.Store store && !store.byUid())
            || (command instanceof ImapCommand.Search search && !search.byUid())
            || (command instanceof ImapCommand.Sort sort && !sort.byUid())
            || (command instanceof ImapCommand.Threads thread && !thread.byUid());
    return defersExpunges
        ? MailboxUpdates.ExpungePolicy.KEPT_BACK
        : MailboxUpdates.ExpungePolicy.TOLD;
  }

  /** RFC 3501 6.4.8: every FETCH response that a UID command causes includes the UID. */
  private static boolean isByUid(ImapCommand command) {
    return (command instanceof ImapCommand.Fetch fetch && fetch.byUid())
        || (command instanceof ImapCommand.Store store && store.byUid())
        || (command instanceof ImapCommand.Search search && search.byUid())
        || (command instanceof ImapCommand.Sort sort && sort.byUid())
        || (command instanceof ImapCommand.Threads thread && thread.byUid())
        || (command instanceof ImapCommand.Copy copy && copy.byUid())
        || (command instanceof ImapCommand.Move move && move.byUid())
        || command instanceof ImapCommand.UidExpunge;
  }

  @Override
  public void capability(ImapCommand.Capability command) {
    step.send("* CAPABILITY " + ImapCapabilities.of(step));
    step.ok("CAPABILITY completed");
  }

  @Override
  public void noop(ImapCommand.Noop command) {
    step.whenUpToDate(t -> Notifier.catchUp(t, u -> u.ok("NOOP completed")));
  }

  @Override
  public void logout(ImapCommand.Logout command) {
    step.send("* BYE Logging out");
    step.okWithoutUpdates(ImapResponseCode.NONE, "LOGOUT completed");
    if (!step.state().isClosing()) {
      step.close();
    }
  }

  @Override
  public void id(ImapCommand.Id command) {
    String cluster = step.state().login().isPresent() ? step.settings().cluster() : "";
    step.send(
        "* ID (\"name\" \"Staffetta\""
            + (cluster.isEmpty() ? "" : " \"cluster\" \"" + cluster + "\"")
            + ")");
    step.ok("ID completed");
  }

  @Override
  public void startTls(ImapCommand.StartTls command) {
    if (!ImapCapabilities.isTlsOffered(step.state())) {
      step.bad(step.state().isTls() ? "TLS is already active" : "TLS is not available");
      return;
    }
    step.okWithoutUpdates(ImapResponseCode.NONE, "Begin TLS negotiation now");
    step.emit(new ImapReply.StartTls());
    step.state(step.state().withTls());
  }

  @Override
  public void authenticate(ImapCommand.Authenticate command) {
    ImapLoginHandler.authenticate(step, command);
  }

  @Override
  public void login(ImapCommand.Login command) {
    ImapLoginHandler.login(step, command.user(), command.password(), "LOGIN");
  }

  /** Unknown and already enabled capabilities are ignored (RFC 5161 3.1, RFC 9051 7.2.1). */
  @Override
  public void enable(ImapCommand.Enable command) {
    StringBuilder enabled = new StringBuilder("* ENABLED");
    for (ImapExtension extension : ImapExtension.values()) {
      if (extension.isAmong(command.capabilities()) && !step.state().hasEnabled(extension)) {
        step.enable(extension);
        enabled.append(' ').append(extension);
      }
    }
    step.send(enabled.toString());
    step.ok("ENABLE completed");
  }

  @Override
  public void compress(ImapCommand.Compress command) {
    if (step.state().isCompressed()) {
      step.no(ImapResponseCode.COMPRESSIONACTIVE, "Compression is already active");
    } else if (!command.mechanism().equals("DEFLATE")) {
      step.no(ImapResponseCode.CANNOT, "Only DEFLATE is supported");
    } else {
      step.ok("DEFLATE active");
      step.emit(new ImapReply.Compress(true));
      step.state(step.state().compressed());
    }
  }

  @Override
  public void select(ImapCommand.Select command) {
    SelectHandler.begin(step, command);
  }

  @Override
  public void create(ImapCommand.Create command) {
    MailboxManagementHandler.create(step, command);
  }

  @Override
  public void delete(ImapCommand.Delete command) {
    MailboxManagementHandler.delete(step, command);
  }

  @Override
  public void rename(ImapCommand.Rename command) {
    MailboxManagementHandler.rename(step, command);
  }

  @Override
  public void subscribe(ImapCommand.Subscribe command) {
    MailboxManagementHandler.subscribe(step, command);
  }

  @Override
  public void unsubscribe(ImapCommand.Unsubscribe command) {
    MailboxManagementHandler.unsubscribe(step, command);
  }

  @Override
  public void listMailboxes(ImapCommand.ListMailboxes command) {
    ListHandler.begin(step, command.request());
  }

  @Override
  public void listSubscribed(ImapCommand.ListSubscribed command) {
    LsubHandler.begin(step, command);
  }

  @Override
  public void status(ImapCommand.Status command) {
    StatusHandler.begin(step, command);
  }

  @Override
  public void namespace(ImapCommand.Namespace command) {
    String delimiter = ImapFormatter.quoted("" + Folders.DELIMITER);
    String others = ImapFormatter.quoted(OtherUsersNamespace.PREFIX);
    step.send("* NAMESPACE ((\"\" " + delimiter + ")) ((" + others + " " + delimiter + ")) NIL");
    step.ok("NAMESPACE completed");
  }

  @Override
  public void getQuota(ImapCommand.GetQuota command) {
    QuotaHandler.getQuota(step, command);
  }

  @Override
  public void getQuotaRoot(ImapCommand.GetQuotaRoot command) {
    QuotaHandler.getQuotaRoot(step, command);
  }

  @Override
  public void setQuota(ImapCommand.SetQuota command) {
    QuotaAdministrationHandler.setQuota(step, command);
  }

  @Override
  public void setNotify(ImapCommand.Notify command) {
    NotifyHandler.begin(step, command);
  }

  @Override
  public void metadata(ImapCommand.Metadata command) {
    MetadataHandler.begin(step, command.request());
  }

  @Override
  public void acl(ImapCommand.Acl command) {
    AclHandler.begin(step, command.request());
  }

  @Override
  public void idle(ImapCommand.Idle command) {
    IdleHandler.begin(step);
  }

  /**
   * Every acknowledged change is already durable, so there is nothing to checkpoint (RFC 3501
   * 6.4.1).
   */
  @Override
  public void check(ImapCommand.Check command) {
    step.whenUpToDate(t -> t.ok("CHECK completed"));
  }

  @Override
  public void close(ImapCommand.Close command) {
    ExpungeHandler.close(step);
  }

  /** Ends the login, so that another user can log in as on a new connection (RFC 8437 3). */
  @Override
  public void unauthenticate(ImapCommand.Unauthenticate command) {
    if (!step.settings().offersUnauthenticate()) {
      step.bad("UNAUTHENTICATE is not available");
      return;
    }
    step.unselect();
    step.okWithoutUpdates(ImapResponseCode.NONE, "UNAUTHENTICATE completed");
    step.logOut();
  }

  @Override
  public void unselect(ImapCommand.Unselect command) {
    step.unselect();
    step.okWithoutUpdates(ImapResponseCode.NONE, "UNSELECT completed");
  }

  @Override
  public void expunge(ImapCommand.Expunge command) {
    ExpungeHandler.begin(step, new Mailboxes.Expunge.AllDeleted());
  }

  @Override
  public void uidExpunge(ImapCommand.UidExpunge command) {
    SequenceSetResolver.awaitForUpdate(
        step,
        true,
        command.uids(),
        t ->
            SequenceSetResolver.uids(t, true, command.uids())
                .ifPresent(
                    uids -> ExpungeHandler.begin(t, new Mailboxes.Expunge.DeletedAmong(uids))));
  }

  @Override
  public void search(ImapCommand.Search command) {
    SearchHandler.begin(step, command);
  }

  @Override
  public void searchMailboxes(ImapCommand.SearchMailboxes command) {
    MultiMailboxSearchHandler.begin(step, command.search());
  }

  @Override
  public void sort(ImapCommand.Sort command) {
    SortThreadHandler.sort(step, command);
  }

  @Override
  public void thread(ImapCommand.Threads command) {
    SortThreadHandler.thread(step, command);
  }

  @Override
  public void uidBatches(ImapCommand.UidBatches command) {
    UidBatchesHandler.begin(step, command);
  }

  @Override
  public void unknownCharset(ImapCommand.UnknownCharset command) {
    if (step.state().hasEnabled(ImapExtension.UTF8)) {
      SearchHandler.rejectCharset(step);
      return;
    }
    if (command.isSaved()) {
      step.select(step.selection().withSavedResult(UidSet.EMPTY));
    }
    step.no(ImapResponseCode.BADCHARSET, "The search charset must be US-ASCII or UTF-8");
  }

  @Override
  public void fetch(ImapCommand.Fetch command) {
    FetchHandler.begin(step, command);
  }

  @Override
  public void store(ImapCommand.Store command) {
    StoreFlagsHandler.begin(step, command);
  }

  @Override
  public void copy(ImapCommand.Copy command) {
    CopyMoveHandler.copy(step, command);
  }

  @Override
  public void move(ImapCommand.Move command) {
    CopyMoveHandler.move(step, command);
  }
}
