package dev.staffetta.managesieve;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.wire.ConnectionLogin;
import dev.staffetta.wire.SessionEffect;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * An operation that a ManageSieve session requests from the ports.
 *
 * @param <A> the type of the result
 */
sealed interface ManageSieveEffect<A> extends SessionEffect<ManageSieveEnvironment, A> {
  /**
   * Authenticates the client's credentials.
   *
   * @param client the address against which failed logins are counted
   */
  record LogIn(ClientCredentials credentials, InetAddress client)
      implements ManageSieveEffect<ConnectionLogin> {
    @Override
    public CompletionStage<ConnectionLogin> run(ManageSieveEnvironment environment) {
      return ConnectionLogin.authenticate(
          environment.accounts(), credentials, client, environment.session());
    }
  }

  /** Reads the account's scripts. */
  record ReadScripts(AccountId account) implements ManageSieveEffect<SieveScripts> {
    @Override
    public CompletionStage<SieveScripts> run(ManageSieveEnvironment environment) {
      return environment.scripts().all(account);
    }
  }

  /** Applies a change to the account's scripts. */
  record ChangeScripts(AccountId account, UnaryOperator<SieveScripts> change)
      implements ManageSieveEffect<SieveScripts> {
    @Override
    public CompletionStage<SieveScripts> run(ManageSieveEnvironment environment) {
      return environment.scripts().change(account, change);
    }
  }
}
