package dev.staffetta.managesieve;

import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.wire.Login;
import dev.staffetta.wire.SessionEffect;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * An operation that a ManageSieve session requests from the ports.
 *
 * @param <A> the answer
 */
sealed interface Effect<A> extends SessionEffect<Surroundings, A> {
  /**
   * Is this the password?
   *
   * @param client whose failures are counted
   */
  record LogIn(String user, String password, InetAddress client) implements Effect<Login> {
    @Override
    public CompletionStage<Login> run(Surroundings with) {
      return Login.by(with.accounts(), user, password, client, with.session());
    }

    /** Without the password: this may end in a log. */
    @Override
    public String toString() {
      return "LogIn[user=" + user + "]";
    }
  }

  /** Which scripts has the account? */
  record ReadScripts(AccountId account) implements Effect<SieveScripts> {
    @Override
    public CompletionStage<SieveScripts> run(Surroundings with) {
      return with.scripts().all(account);
    }
  }

  /** Changes them. */
  record ChangeScripts(AccountId account, UnaryOperator<SieveScripts> change)
      implements Effect<SieveScripts> {
    @Override
    public CompletionStage<SieveScripts> run(Surroundings with) {
      return with.scripts().change(account, change);
    }
  }
}
