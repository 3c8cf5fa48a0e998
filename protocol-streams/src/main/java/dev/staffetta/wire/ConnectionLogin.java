package dev.staffetta.wire;

import dev.staffetta.model.AccountId;
import dev.staffetta.ports.Accounts;
import dev.staffetta.sasl.ClientCredentials;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * A client's login on its connection. A session obtains it with the correct password, holds it
 * while acting for the account, and ends it. It ends with the connection at the latest. If the
 * password is changed or the account is removed, the login ends the session.
 *
 * @param ending lets go of all that was taken for it
 * @param maySend see {@link Accounts.AuthenticatedSession#maySend}
 * @param credential see {@link Accounts.AuthenticatedSession#credential}
 */
public record ConnectionLogin(
    AccountId account, Runnable ending, boolean maySend, String credential) {
  /**
   * Logs in; refused as {@link Accounts#authenticate} refuses.
   *
   * @param client whose failures are counted
   * @param session that is ended when the login counts no more
   */
  public static CompletionStage<ConnectionLogin> authenticate(
      Accounts accounts,
      ClientCredentials credentials,
      InetAddress client,
      SessionBackchannel<?> session) {
    return accounts
        .authenticate(credentials, client, session::end)
        .thenApply(
            admission ->
                new ConnectionLogin(
                    admission.account(),
                    session.hold(admission.left()),
                    admission.maySend(),
                    admission.credential()));
  }

  /** The same with something more that it holds, which is let go first. */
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

  /** What it was taken for; when that cannot be had, the login ends. */
  public <T> CompletionStage<T> endOnFailure(CompletionStage<T> purpose) {
    return purpose.whenComplete(
        (value, failure) -> {
          if (failure != null) {
            end();
          }
        });
  }

  /** Has it end, as a session asks for things. */
  public <P> SessionEffect<P, Done> endEffect() {
    return surroundings -> {
      end();
      return CompletableFuture.completedStage(Done.done());
    };
  }

  /** Nobody is logged in by it any more. */
  public void end() {
    ending.run();
  }
}
