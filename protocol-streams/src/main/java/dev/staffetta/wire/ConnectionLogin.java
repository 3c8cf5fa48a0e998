package dev.staffetta.wire;

import dev.staffetta.model.AccountId;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.ClientCredentials;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * A client's login on its connection. A session obtains it with valid credentials, holds it while
 * acting for the account, and ends it. It ends with the connection at the latest. If the password
 * is changed or the account is removed, the login ends the session.
 *
 * @param ending releases everything that the login holds
 * @param maySend see {@link Accounts.AuthenticatedSession#maySend}
 * @param credential see {@link Accounts.AuthenticatedSession#credential}
 */
public record ConnectionLogin(
    AccountId account, Runnable ending, boolean maySend, String credential) {
  /**
   * Logs in; refused as {@link Accounts#authenticate} refuses.
   *
   * @param client the address against which failed logins are counted
   * @param session is ended when the login becomes invalid
   */
  public static CompletionStage<ConnectionLogin> authenticate(
      Accounts accounts,
      ClientCredentials credentials,
      InetAddress client,
      SessionBackchannel<?> session) {
    return accounts
        .authenticate(credentials, client, session::end, session::isClosed)
        .thenApply(
            authenticated ->
                new ConnectionLogin(
                    authenticated.account(),
                    session.hold(authenticated.left()),
                    authenticated.maySend(),
                    authenticated.credential()));
  }

  /** Returns a login that holds one more resource, which is released first. */
  public ConnectionLogin holding(Runnable release) {
    return new ConnectionLogin(
        account,
        () -> {
          release.run();
          ending.run();
        },
        maySend,
        credential);
  }

  /** Ends the login if the given stage fails. */
  public <T> CompletionStage<T> endOnFailure(CompletionStage<T> stage) {
    return stage.whenComplete(
        (value, failure) -> {
          if (failure != null) {
            end();
          }
        });
  }

  /** Returns an effect that ends the login. */
  public <P> SessionEffect<P, Done> endEffect() {
    return environment -> {
      end();
      return CompletableFuture.completedStage(Done.done());
    };
  }

  /** Ends the login and releases its resources. */
  public void end() {
    ending.run();
  }
}
