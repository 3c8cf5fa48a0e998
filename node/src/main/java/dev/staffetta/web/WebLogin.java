package dev.staffetta.web;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;

/** An authenticated user, whatever the authentication method. Thread-safe. */
public final class WebLogin {
  private final AccountId account;
  private final Authority authority;
  private final boolean isBrowserSession;
  private final CloseSignal endSignal = new CloseSignal();

  /**
   * Creates a login for verified credentials.
   *
   * @param isBrowserSession whether the user logged in with a browser, with every factor that the
   *     account requires
   */
  WebLogin(AccountId account, Authority authority, boolean isBrowserSession) {
    this.account = account;
    this.authority = authority;
    this.isBrowserSession = isBrowserSession;
  }

  public AccountId account() {
    return account;
  }

  public Authority authority() {
    return authority;
  }

  /**
   * Whether this is a browser session, which may change the account's credentials; app passwords
   * may not.
   */
  public boolean isBrowserSession() {
    return isBrowserSession;
  }

  /** Whether this is an administrator who views the account, and may change nothing. */
  boolean isSupport() {
    return authority.credential().equals(Authority.SUPPORT_SESSION);
  }

  boolean hasEnded() {
    return endSignal.hasFired();
  }

  /**
   * Registers work that outlasts its request, such as a stream of changes.
   *
   * @param end stops the work when the login is revoked, for example by a password change
   * @return to be run when the work has ended
   */
  public Runnable hold(Runnable end) {
    return endSignal.listen(end);
  }

  /** Invalidates the login and stops the work that holds it. */
  void end() {
    endSignal.fire();
  }

  /** Whether any long-running work still holds this login. */
  boolean isHeld() {
    return endSignal.hasListeners();
  }
}
