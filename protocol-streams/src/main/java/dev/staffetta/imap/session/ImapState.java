package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.MailboxNameEncoding;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.ConnectionLogin;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The complete state of a session (RFC 3501 3).
 *
 * @param since when the client connected, or logged out
 * @param isTls whether what is said now is secret
 * @param isCompressed whether it is compressed (RFC 4978)
 * @param login empty: not authenticated
 * @param enabled what the client has enabled, for good
 * @param selection empty: no mailbox is selected
 * @param notifications empty: the client has not used NOTIFY
 * @param reading what the next frame is
 * @param underWay the command that has not had its tagged reply
 * @param badCommands in a row
 * @param lastNumber given to a subscription or a ticket
 * @param isClosing whether the farewell was said
 */
public record ImapState(
    ConnectionInfo connection,
    Instant since,
    boolean isTls,
    boolean isCompressed,
    Optional<ConnectionLogin> login,
    Set<ImapExtension> enabled,
    Optional<SelectedMailbox> selection,
    Optional<NotifyState> notifications,
    ImapInputHandler reading,
    Optional<RunningCommand> underWay,
    int badCommands,
    int failedLogins,
    long lastNumber,
    boolean isClosing) {
  /**
   * A command that was begun.
   *
   * @param expunges whether other sessions' expunges may be told at its end
   * @param byUid whether it names messages by UID
   */
  record RunningCommand(String tag, MailboxUpdates.ExpungePolicy expunges, boolean byUid) {}

  /** The state of a new connection. */
  static ImapState of(ConnectionInfo connection, Instant now) {
    return new ImapState(
        connection,
        now,
        connection.tls(),
        false,
        Optional.empty(),
        Set.of(),
        Optional.empty(),
        Optional.empty(),
        ImapInputHandler.COMMAND,
        Optional.empty(),
        0,
        0,
        0,
        false);
  }

  /** Whether a password may be said: it is secret, or never leaves this machine. */
  boolean allowsPassword() {
    return isTls || connection.isLoopback();
  }

  /** The mailbox that must be closed when the session ends. */
  public Optional<OpenMailbox> openMailbox() {
    return selection.map(SelectedMailbox::open);
  }

  /** Whether the client idles (RFC 2177). */
  public boolean isIdling() {
    return reading instanceof IdleHandler;
  }

  public boolean isAuthenticated() {
    return login.isPresent();
  }

  boolean hasEnabled(ImapExtension extension) {
    return enabled.contains(extension);
  }

  /** Whether the client speaks IMAP4rev2; otherwise it must see no difference (RFC 9051 A). */
  boolean isRev2() {
    return hasEnabled(ImapExtension.IMAP4REV2);
  }

  /** Whether messages are named by UID only (RFC 9586 3). */
  boolean isUidOnly() {
    return hasEnabled(ImapExtension.UIDONLY);
  }

  /** Whether the client takes UTF-8 in strings (RFC 9051 4.3, RFC 6855 3). */
  boolean acceptsUtf8() {
    return isRev2() || hasEnabled(ImapExtension.UTF8);
  }

  /** How the names of mailboxes are written, both ways. */
  MailboxNameEncoding nameEncoding() {
    return acceptsUtf8() ? MailboxNameEncoding.UTF8 : MailboxNameEncoding.MODIFIED_UTF7;
  }

  /** Whether a FETCH response that nobody asked for names the UID (RFC 7162 3.2.4, RFC 9051 E). */
  boolean includesUidInUpdates() {
    return isRev2() || hasEnabled(ImapExtension.QRESYNC);
  }

  ImapState withTls() {
    return with(next -> next.isTls = true);
  }

  ImapState compressed() {
    return with(next -> next.isCompressed = true);
  }

  ImapState with(ConnectionLogin newLogin) {
    return with(next -> next.login = Optional.of(newLogin));
  }

  /** As on a new connection, but for TLS and what the client did wrong. */
  ImapState loggedOut(Instant now) {
    return with(
        next -> {
          next.since = now;
          next.isCompressed = false;
          next.login = Optional.empty();
          next.enabled = Set.of();
        });
  }

  ImapState withEnabled(Set<ImapExtension> newEnabled) {
    return with(next -> next.enabled = Set.copyOf(newEnabled));
  }

  ImapState withSelection(Optional<SelectedMailbox> newSelection) {
    return with(next -> next.selection = newSelection);
  }

  ImapState withNotifications(Optional<NotifyState> newNotifications) {
    return with(next -> next.notifications = newNotifications);
  }

  ImapState with(ImapInputHandler newReading) {
    return with(next -> next.reading = newReading);
  }

  ImapState withRunningCommand(Optional<RunningCommand> newUnderWay) {
    return with(next -> next.underWay = newUnderWay);
  }

  ImapState withBadCommands(int newBadCommands) {
    return with(next -> next.badCommands = newBadCommands);
  }

  ImapState withFailedLogins(int newFailedLogins) {
    return with(next -> next.failedLogins = newFailedLogins);
  }

  ImapState withLastNumber(long newLastNumber) {
    return with(next -> next.lastNumber = newLastNumber);
  }

  ImapState closing() {
    return with(next -> next.isClosing = true);
  }

  private ImapState with(Consumer<Builder> change) {
    Builder next = new Builder(this);
    change.accept(next);
    return new ImapState(
        connection,
        next.since,
        next.isTls,
        next.isCompressed,
        next.login,
        next.enabled,
        next.selection,
        next.notifications,
        next.reading,
        next.underWay,
        next.badCommands,
        next.failedLogins,
        next.lastNumber,
        next.isClosing);
  }

  /**
   * A state in the making: changed by one call of {@link #with(Consumer)} only, and gone with it.
   */
  private static final class Builder {
    private Instant since;
    private boolean isTls;
    private boolean isCompressed;
    private Optional<ConnectionLogin> login;
    private Set<ImapExtension> enabled;
    private Optional<SelectedMailbox> selection;
    private Optional<NotifyState> notifications;
    private ImapInputHandler reading;
    private Optional<RunningCommand> underWay;
    private int badCommands;
    private int failedLogins;
    private long lastNumber;
    private boolean isClosing;

    private Builder(ImapState before) {
      since = before.since;
      isTls = before.isTls;
      isCompressed = before.isCompressed;
      login = before.login;
      enabled = before.enabled;
      selection = before.selection;
      notifications = before.notifications;
      reading = before.reading;
      underWay = before.underWay;
      badCommands = before.badCommands;
      failedLogins = before.failedLogins;
      lastNumber = before.lastNumber;
      isClosing = before.isClosing;
    }
  }
}
