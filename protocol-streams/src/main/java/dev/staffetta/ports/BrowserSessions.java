package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import java.net.InetAddress;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/**
 * Browser login sessions. The browser keeps a token that every node accepts. It is valid until the
 * user logs out, changes their password, or has not logged in again for some time. App passwords
 * cannot be used to log in here.
 */
public interface BrowserSessions {
  /**
   * Logs in. Refused as {@link Accounts#authenticate} refuses, and wrong codes are counted as wrong
   * passwords are.
   *
   * @param user as the client sent it: an address
   * @param code of the account's second factor, or one of its recovery codes; empty: none was given
   * @param client whose failures are counted
   */
  CompletionStage<Outcome> logIn(String user, String password, String code, InetAddress client);

  /** What comes of the right password. */
  sealed interface Outcome {
    /**
     * In.
     *
     * @param token opens the account like a password; only letters, digits, {@code - _ .}
     * @param until it counts at the longest
     */
    record LoggedIn(AccountId account, String token, Instant until) implements Outcome {
      /** Without the token: this may end in a log. */
      @Override
      public String toString() {
        return "LoggedIn[account=" + account + ", until=" + until + "]";
      }
    }

    /** The account has a second factor: ask for a code, and come again with both. */
    record CodeRequired() implements Outcome {}
  }

  /**
   * Lets a session in by its token.
   *
   * @param client whose failures are counted
   * @param end as for {@link Accounts#authenticate}
   * @return {@link dev.staffetta.model.Refusal.Code#NOPERM} when the token does not count, or no
   *     more
   */
  CompletionStage<Accounts.AuthenticatedSession> resume(
      String token, InetAddress client, Runnable end);

  /**
   * Forgets a token, and ends the sessions that came by it. One that does not count is no fault.
   */
  CompletionStage<Void> logOut(String token);

  /**
   * Whether the user may choose a password here. One who logs in by LDAP may not: it would outlive
   * their entry in the directory.
   */
  CompletionStage<Boolean> mayChangePassword(AccountId account);
}
