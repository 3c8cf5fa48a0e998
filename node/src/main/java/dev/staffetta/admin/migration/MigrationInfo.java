package dev.staffetta.admin.migration;

import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.migrate.job.AccountStatus;
import dev.staffetta.migrate.job.Migration;
import dev.staffetta.migrate.job.MigrationAdmin;
import dev.staffetta.migrate.job.MigrationSource;
import dev.staffetta.model.AccountId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A migration as the API shows it, without its secrets.
 *
 * @param phase syncing, finishing, finished or stopped
 * @param accounts how many are in each state
 * @param stopReason why it has stopped, unless an administrator stopped it or it expired
 */
record MigrationInfo(
    String phase,
    String host,
    int port,
    String tls,
    Optional<String> certificate,
    String login,
    String user,
    String directory,
    List<String> exclude,
    boolean expunge,
    boolean byOperator,
    String expires,
    long messages,
    long skipped,
    Map<String, Long> accounts,
    Optional<String> stopReason) {

  /**
   * An account of a migration; its state is waiting, running, synced, incomplete, failed or done.
   */
  record MigratedAccount(
      String address,
      String user,
      String state,
      int percent,
      long messages,
      long skipped,
      Optional<String> lastRun,
      Optional<String> nextRun,
      Optional<String> problem) {
    static MigratedAccount of(AccountId account, AccountStatus status) {
      AccountStatus.Progress progress = status.progress();
      return new MigratedAccount(
          account.address(),
          status.user(),
          word(status.state()),
          progress.percent(),
          progress.messages(),
          progress.skipped(),
          progress.lastRunMillis().map(MigrationInfo::time),
          status.dueMillis().map(MigrationInfo::time),
          progress.problem());
    }
  }

  static MigrationInfo of(MigrationAdmin.Overview overview, Caller caller) {
    Migration migration = overview.migration();
    MigrationSource source = migration.source();
    boolean showsLogin = caller.isOperator() || migration.isWithin(caller.domains());
    Map<String, Long> accounts = new LinkedHashMap<>();
    overview.totals().accountsByState().forEach((state, count) -> accounts.put(word(state), count));
    return new MigrationInfo(
        word(migration.phase()),
        source.host(),
        source.port(),
        word(source.tls()),
        source.certificate(),
        word(source.login()),
        showsLogin ? source.user() : "",
        showsLogin ? source.directory() : "",
        migration.excluded(),
        migration.expunges(),
        migration.byOperator(),
        time(migration.expiresMillis()),
        overview.totals().messages(),
        overview.totals().skipped(),
        accounts,
        migration.stopReason());
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static String time(long millis) {
    return Instant.ofEpochSecond(millis / 1000).toString();
  }
}
