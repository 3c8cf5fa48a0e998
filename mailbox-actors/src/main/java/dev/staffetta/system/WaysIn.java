package dev.staffetta.system;

import dev.staffetta.account.Entrance;
import dev.staffetta.account.PasswordVerifier;
import dev.staffetta.account.Revocations;
import dev.staffetta.account.ShardedAccounts;
import dev.staffetta.account.ShardedAppPasswords;
import dev.staffetta.account.ShardedPageLogins;
import dev.staffetta.account.ShardedSecondFactors;
import dev.staffetta.account.StoredLogins;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.MailProtocol;
import dev.staffetta.ports.PageLogins;
import dev.staffetta.ports.SecondFactors;
import dev.staffetta.sharding.Shards;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.util.EnumMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The authentication services: passwords, app passwords, and browser sessions with their two-factor
 * codes.
 */
final class WaysIn implements AutoCloseable {
  private final PasswordVerifier passwords;
  private final Revocations revocations;
  private final Map<MailProtocol, Accounts> accounts = new EnumMap<>(MailProtocol.class);
  private final AppPasswords appPasswords;
  private final PageLogins pageLogins;
  private final SecondFactors secondFactors;

  /**
   * @param newcomers makes accounts for people whom a directory elsewhere knows
   */
  WaysIn(
      ActorSystem<?> system,
      Shards shards,
      Shards.Patience patience,
      AccountSettings settings,
      Entrance.Newcomers newcomers,
      Clock clock,
      MeterRegistry registry) {
    this.passwords = new PasswordVerifier(settings.passwords());
    this.revocations = new Revocations(system);
    StoredLogins logins = new StoredLogins(system, shards);
    Entrance entrance =
        new Entrance(system, logins, passwords, revocations, settings, newcomers, registry);
    for (MailProtocol protocol : MailProtocol.values()) {
      accounts.put(
          protocol,
          new ShardedAccounts(protocol, system, shards, patience, entrance, logins, clock));
    }
    this.appPasswords = new ShardedAppPasswords(logins, revocations);
    this.pageLogins =
        new ShardedPageLogins(logins, entrance, revocations, settings.pageLogin(), clock);
    this.secondFactors = new ShardedSecondFactors(logins, revocations);
  }

  /** Checks and makes hashes of passwords. */
  PasswordVerifier passwords() {
    return passwords;
  }

  /** Ends sessions whose password is no more. */
  Revocations revocations() {
    return revocations;
  }

  Accounts accounts(MailProtocol protocol) {
    return accounts.get(protocol);
  }

  AppPasswords appPasswords() {
    return appPasswords;
  }

  PageLogins pageLogins() {
    return pageLogins;
  }

  SecondFactors secondFactors() {
    return secondFactors;
  }

  @Override
  public void close() {
    passwords.close();
  }
}
