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
import java.util.Optional;

/**
 * Dispatches each command: those that take a few lines are handled here, the others in their own
 * classes.
 */
final class ImapCommandHandler implements ImapCommandVisitor {
  private final ImapStepBuilder turn;

  private ImapCommandHandler(ImapStepBuilder turn) {
    this.turn = turn;
  }

  /** A command came. */
  static void begin(ImapStepBuilder turn, String tag, ImapCommand command) {
    begin(turn, tag, expunges(command), isByUid(command));
    Notifier.onCommand(turn, command);
    ImapState state = turn.state();
    if (command instanceof ImapCommand.NotAuthenticated && state.isAuthenticated()) {
      turn.bad("Already logged in");
    } else if (command instanceof ImapCommand.Authenticated && !state.isAuthenticated()) {
      turn.bad("Log in first");
    } else if (command instanceof ImapCommand.Selected && state.selection().isEmpty()) {
      turn.bad(state.isAuthenticated() ? "Select a mailbox first" : "Log in first");
    } else if (state.isUidOnly() && UidOnlyCheck.usesSequenceNumbers(command)) {
      UidOnlyCheck.reject(turn);
    } else {
      RightsCheck.refreshSelection(turn, command, t -> command.accept(new ImapCommandHandler(t)));
    }
  }

  /** A command with this tag is under way. */
  static void begin(
      ImapStepBuilder turn, String tag, MailboxUpdates.ExpungePolicy expunges, boolean isByUid) {
    turn.state(
        turn.state()
            .withRunningCommand(Optional.of(new ImapState.RunningCommand(tag, expunges, isByUid))));
  }

  /** What came is no command. */
  static void rejectMalformed(ImapStepBuilder turn, Optional<String> tag, String why) {
    if (tag.isPresent()) {
      begin(turn, tag.get(), MailboxUpdates.ExpungePolicy.KEPT_BACK, false);
      turn.bad(why);
    } else {
      turn.untaggedBad(why);
    }
  }

  /**
   * RFC 3501 7.4.1: EXPUNGE is not sent while FETCH, STORE or SEARCH is under way; nor while
   * messages are searched to be sorted.
   */
  private static MailboxUpdates.ExpungePolicy expunges(ImapCommand command) {
    boolean keptBack =
        (command instanceof ImapCommand.Fetch fetch && !fetch.byUid())
            || (command instanceof ImapCommand.Store store && !store.byUid())
            || (command instanceof ImapCommand.Search search && !search.byUid())
            || (command instanceof ImapCommand.Sort sort && !sort.byUid())
            || (command instanceof ImapCommand.Threads thread && !thread.byUid());
    return keptBack ? MailboxUpdates.ExpungePolicy.KEPT_BACK : MailboxUpdates.ExpungePolicy.TOLD;
  }

  /** RFC 3501 6.4.8: whatever FETCH response a UID command causes names the UID. */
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
    turn.send("* CAPABILITY " + ImapCapabilities.of(turn));
    turn.ok("CAPABILITY completed");
  }

  @Override
  public void noop(ImapCommand.Noop command) {
    turn.whenUpToDate(t -> Notifier.catchUp(t, u -> u.ok("NOOP completed")));
  }

  @Override
  public void logout(ImapCommand.Logout command) {
    turn.send("* BYE Logging out");
    turn.okWithoutUpdates(ImapResponseCode.NONE, "LOGOUT completed");
    if (!turn.state().isClosing()) {
      turn.close();
    }
  }

  @Override
  public void id(ImapCommand.Id command) {
    turn.send("* ID (\"name\" \"Staffetta\")");
    turn.ok("ID completed");
  }

  @Override
  public void startTls(ImapCommand.StartTls command) {
    if (!ImapCapabilities.isTlsOffered(turn.state())) {
      turn.bad(turn.state().isTls() ? "TLS is already active" : "TLS is not available");
      return;
    }
    turn.okWithoutUpdates(ImapResponseCode.NONE, "Begin TLS negotiation now");
    turn.emit(new ImapReply.StartTls());
    turn.state(turn.state().withTls());
  }

  @Override
  public void authenticate(ImapCommand.Authenticate command) {
    ImapLoginHandler.authenticate(turn, command);
  }

  @Override
  public void login(ImapCommand.Login command) {
    ImapLoginHandler.login(turn, command.user(), command.password(), "LOGIN");
  }

  /** What is not known, or enabled already, is passed over (RFC 5161 3.1, RFC 9051 7.2.1). */
  @Override
  public void enable(ImapCommand.Enable command) {
    StringBuilder enabled = new StringBuilder("* ENABLED");
    for (ImapExtension extension : ImapExtension.values()) {
      if (extension.isAmong(command.capabilities()) && !turn.state().hasEnabled(extension)) {
        turn.enable(extension);
        enabled.append(' ').append(extension);
      }
    }
    turn.send(enabled.toString());
    turn.ok("ENABLE completed");
  }

  @Override
  public void compress(ImapCommand.Compress command) {
    if (turn.state().isCompressed()) {
      turn.no(ImapResponseCode.COMPRESSIONACTIVE, "Compression is already active");
    } else if (!command.mechanism().equals("DEFLATE")) {
      turn.no(ImapResponseCode.CANNOT, "Only DEFLATE is supported");
    } else {
      turn.ok("DEFLATE active");
      turn.emit(new ImapReply.Compress(true));
      turn.state(turn.state().compressed());
    }
  }

  @Override
  public void select(ImapCommand.Select command) {
    SelectHandler.begin(turn, command);
  }

  @Override
  public void create(ImapCommand.Create command) {
    MailboxManagementHandler.create(turn, command);
  }

  @Override
  public void delete(ImapCommand.Delete command) {
    MailboxManagementHandler.delete(turn, command);
  }

  @Override
  public void rename(ImapCommand.Rename command) {
    MailboxManagementHandler.rename(turn, command);
  }

  @Override
  public void subscribe(ImapCommand.Subscribe command) {
    MailboxManagementHandler.subscribe(turn, command);
  }

  @Override
  public void unsubscribe(ImapCommand.Unsubscribe command) {
    MailboxManagementHandler.unsubscribe(turn, command);
  }

  @Override
  public void listMailboxes(ImapCommand.ListMailboxes command) {
    ListHandler.begin(turn, command.request());
  }

  @Override
  public void listSubscribed(ImapCommand.ListSubscribed command) {
    LsubHandler.begin(turn, command);
  }

  @Override
  public void status(ImapCommand.Status command) {
    StatusHandler.begin(turn, command);
  }

  @Override
  public void namespace(ImapCommand.Namespace command) {
    String delimiter = ImapFormatter.quoted("" + Folders.DELIMITER);
    String others = ImapFormatter.quoted(OtherUsersNamespace.PREFIX);
    turn.send("* NAMESPACE ((\"\" " + delimiter + ")) ((" + others + " " + delimiter + ")) NIL");
    turn.ok("NAMESPACE completed");
  }

  @Override
  public void getQuota(ImapCommand.GetQuota command) {
    QuotaHandler.getQuota(turn, command);
  }

  @Override
  public void getQuotaRoot(ImapCommand.GetQuotaRoot command) {
    QuotaHandler.getQuotaRoot(turn, command);
  }

  @Override
  public void setQuota(ImapCommand.SetQuota command) {
    QuotaAdministrationHandler.setQuota(turn, command);
  }

  @Override
  public void setNotify(ImapCommand.Notify command) {
    NotifyHandler.begin(turn, command);
  }

  @Override
  public void metadata(ImapCommand.Metadata command) {
    MetadataHandler.begin(turn, command.request());
  }

  @Override
  public void acl(ImapCommand.Acl command) {
    AclHandler.begin(turn, command.request());
  }

  @Override
  public void idle(ImapCommand.Idle command) {
    IdleHandler.begin(turn);
  }

  /** A change that was answered is durable: there is nothing to check (RFC 3501 6.4.1). */
  @Override
  public void check(ImapCommand.Check command) {
    turn.whenUpToDate(t -> t.ok("CHECK completed"));
  }

  @Override
  public void close(ImapCommand.Close command) {
    ExpungeHandler.close(turn);
  }

  /** Somebody else may log in, as on a new connection (RFC 8437 3). */
  @Override
  public void unauthenticate(ImapCommand.Unauthenticate command) {
    if (!turn.settings().offersUnauthenticate()) {
      turn.bad("UNAUTHENTICATE is not available");
      return;
    }
    turn.unselect();
    turn.okWithoutUpdates(ImapResponseCode.NONE, "UNAUTHENTICATE completed");
    turn.logOut();
  }

  @Override
  public void unselect(ImapCommand.Unselect command) {
    turn.unselect();
    turn.okWithoutUpdates(ImapResponseCode.NONE, "UNSELECT completed");
  }

  @Override
  public void expunge(ImapCommand.Expunge command) {
    ExpungeHandler.begin(turn, new Mailboxes.Expunge.AllDeleted());
  }

  @Override
  public void uidExpunge(ImapCommand.UidExpunge command) {
    SequenceSetResolver.awaitForUpdate(
        turn,
        true,
        command.uids(),
        t ->
            SequenceSetResolver.uids(t, true, command.uids())
                .ifPresent(
                    uids -> ExpungeHandler.begin(t, new Mailboxes.Expunge.DeletedAmong(uids))));
  }

  @Override
  public void search(ImapCommand.Search command) {
    SearchHandler.begin(turn, command);
  }

  @Override
  public void searchMailboxes(ImapCommand.SearchMailboxes command) {
    MultiMailboxSearchHandler.begin(turn, command.search());
  }

  @Override
  public void sort(ImapCommand.Sort command) {
    SortThreadHandler.sort(turn, command);
  }

  @Override
  public void thread(ImapCommand.Threads command) {
    SortThreadHandler.thread(turn, command);
  }

  @Override
  public void uidBatches(ImapCommand.UidBatches command) {
    UidBatchesHandler.begin(turn, command);
  }

  @Override
  public void unknownCharset(ImapCommand.UnknownCharset command) {
    if (turn.state().hasEnabled(ImapExtension.UTF8)) {
      SearchHandler.rejectCharset(turn);
      return;
    }
    if (command.isSaved()) {
      turn.select(turn.selection().withSavedResult(UidSet.EMPTY));
    }
    turn.no(ImapResponseCode.BADCHARSET, "The search charset must be US-ASCII or UTF-8");
  }

  @Override
  public void fetch(ImapCommand.Fetch command) {
    FetchHandler.begin(turn, command);
  }

  @Override
  public void store(ImapCommand.Store command) {
    StoreFlagsHandler.begin(turn, command);
  }

  @Override
  public void copy(ImapCommand.Copy command) {
    CopyMoveHandler.copy(turn, command);
  }

  @Override
  public void move(ImapCommand.Move command) {
    CopyMoveHandler.move(turn, command);
  }
}
