package dev.staffetta.web;

import dev.staffetta.model.AccountId;

/** An authenticated user, whatever the authentication method. Thread-safe. */
public final class WebLogin {
  private final AccountId account;
  private final String credential;
  private final boolean isOfPage;
  private final CloseSignal farewell = new CloseSignal();

  /**
   * Of an account whose password, or what stands for it, was right.
   *
   * @param isOfPage whether its owner logged in to a page, by all that his account asks for
   */
  WebLogin(AccountId account, String credential, boolean isOfPage) {
    this.account = account;
    this.credential = credential;
    this.isOfPage = isOfPage;
  }

  public AccountId account() {
    return account;
  }

  /** Identifies the password, app password or browser session that it came by. */
  String credential() {
    return credential;
  }

  /** Whether it may change what opens the account; app passwords may not. */
  public boolean isBrowserSession() {
    return isOfPage;
  }

  /**
   * Something begins that outlasts its request, such as a stream of changes.
   *
   * @param end ends it when the login counts no more, as when the password is changed
   * @return to be run when it has ended
   */
  public Runnable hold(Runnable end) {
    return farewell.listen(end);
  }

  /** It counts no more. */
  void end() {
    farewell.fire();
  }

  /** Whether something goes on for it. */
  boolean isHeld() {
    return farewell.hasListeners();
  }
}
