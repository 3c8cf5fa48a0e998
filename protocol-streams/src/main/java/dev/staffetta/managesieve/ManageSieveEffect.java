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
 * @param <A> the answer
 */
sealed interface ManageSieveEffect<A> extends SessionEffect<ManageSieveEnvironment, A> {
  /**
   * Are these credentials valid?
   *
   * @param client whose failures are counted
   */
  record LogIn(ClientCredentials credentials, InetAddress client)
      implements ManageSieveEffect<ConnectionLogin> {
    @Override
    public CompletionStage<ConnectionLogin> run(ManageSieveEnvironment with) {
      return ConnectionLogin.authenticate(with.accounts(), credentials, client, with.session());
    }
  }

  /** Which scripts has the account? */
  record ReadScripts(AccountId account) implements ManageSieveEffect<SieveScripts> {
    @Override
    public CompletionStage<SieveScripts> run(ManageSieveEnvironment with) {
      return with.scripts().all(account);
    }
  }

  /** Changes them. */
  record ChangeScripts(AccountId account, UnaryOperator<SieveScripts> change)
      implements ManageSieveEffect<SieveScripts> {
    @Override
    public CompletionStage<SieveScripts> run(ManageSieveEnvironment with) {
      return with.scripts().change(account, change);
    }
  }
}
