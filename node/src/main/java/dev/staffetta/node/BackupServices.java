package dev.staffetta.node;

import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.backup.restore.NodeRestoreTarget;
import dev.staffetta.backup.restore.RestoreTarget;
import dev.staffetta.backup.schedule.BackupScheduler;
import dev.staffetta.backup.source.BackupSource;
import dev.staffetta.backup.source.NodeBackupSource;
import dev.staffetta.config.Settings;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import io.micrometer.core.instrument.MeterRegistry;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.stream.Materializer;

/**
 * Starts a node's backup services: the backup source and restore target of the admin API, and the
 * scheduler.
 */
final class BackupServices {
  private BackupServices() {}

  static void start(
      Settings settings,
      ActorSystem<?> system,
      NodeBackend backend,
      AdminServices services,
      MeterRegistry registry,
      ShutdownSteps steps) {
    NodeBackupSource source =
        new NodeBackupSource(system, settings, backend.store(), backend.mail().directory());
    steps.addClosing("backup exports", source::close);
    services.bind(BackupSource.class, source);
    services.bind(
        RestoreTarget.class,
        new NodeRestoreTarget(backend.mail(), backend.store(), Materializer.matFromSystem(system)));
    BackupScheduler scheduler =
        new BackupScheduler(
            settings,
            backend.store(),
            source,
            system.dispatchers().lookup(DispatcherSelector.blocking()),
            new RollingUpgradeGate(system).of(Feature.BACKUP),
            backend.store().clock().earliest());
    steps.addClosing("backup schedule", scheduler::close);
    scheduler.start(registry);
  }
}
