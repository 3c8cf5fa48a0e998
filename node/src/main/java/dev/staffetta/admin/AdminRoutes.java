package dev.staffetta.admin;

import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.admin.access.AdministratorRoutes;
import dev.staffetta.admin.access.SessionRoutes;
import dev.staffetta.admin.access.TokenRoutes;
import dev.staffetta.admin.account.AccountLoginRoutes;
import dev.staffetta.admin.account.AccountRoutes;
import dev.staffetta.admin.account.AccountSummaryRoutes;
import dev.staffetta.admin.account.DavImportRoutes;
import dev.staffetta.admin.account.DomainSenderListRoutes;
import dev.staffetta.admin.account.IdentityRoutes;
import dev.staffetta.admin.account.MigrationRoutes;
import dev.staffetta.admin.account.PasswordLinkRoutes;
import dev.staffetta.admin.account.SecureAccountRoutes;
import dev.staffetta.admin.account.SenderListRoutes;
import dev.staffetta.admin.account.SharingRoutes;
import dev.staffetta.admin.account.SieveScriptRoutes;
import dev.staffetta.admin.account.SupportRoutes;
import dev.staffetta.admin.account.UndeleteRoutes;
import dev.staffetta.admin.account.UsageRoutes;
import dev.staffetta.admin.account.VacationRoutes;
import dev.staffetta.admin.apply.ApplyRoutes;
import dev.staffetta.admin.audit.AuditRoutes;
import dev.staffetta.admin.audit.Auditor;
import dev.staffetta.admin.cluster.AdminOperations;
import dev.staffetta.admin.cluster.BackupControlRoutes;
import dev.staffetta.admin.cluster.BackupRoutes;
import dev.staffetta.admin.cluster.ErasureRoutes;
import dev.staffetta.admin.cluster.HealthRoutes;
import dev.staffetta.admin.cluster.JobRoutes;
import dev.staffetta.admin.cluster.LoadRoutes;
import dev.staffetta.admin.cluster.NodeRoutes;
import dev.staffetta.admin.cluster.RecoveryRoutes;
import dev.staffetta.admin.cluster.SecretsRoutes;
import dev.staffetta.admin.cluster.SendingAddressRoutes;
import dev.staffetta.admin.cluster.StoreCheckRoutes;
import dev.staffetta.admin.cluster.TrafficRoutes;
import dev.staffetta.admin.cluster.UpgradeRoutes;
import dev.staffetta.admin.diagnostics.SupportBundle;
import dev.staffetta.admin.diagnostics.SupportBundleRoutes;
import dev.staffetta.admin.domain.AliasRoutes;
import dev.staffetta.admin.domain.BrandingRoutes;
import dev.staffetta.admin.domain.DkimRotationRoutes;
import dev.staffetta.admin.domain.DnsStatusRoutes;
import dev.staffetta.admin.domain.DomainRoutes;
import dev.staffetta.admin.domain.DomainSettingsRoutes;
import dev.staffetta.admin.domain.OidcRoutes;
import dev.staffetta.admin.domain.PlanRoutes;
import dev.staffetta.admin.domain.RecallRoutes;
import dev.staffetta.admin.domain.WebhookRoutes;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.RouteTable;
import dev.staffetta.admin.mail.AbuseRoutes;
import dev.staffetta.admin.mail.DeliverabilityRoutes;
import dev.staffetta.admin.mail.HoldRoutes;
import dev.staffetta.admin.mail.InboundMailRoutes;
import dev.staffetta.admin.mail.PoolRoutes;
import dev.staffetta.admin.mail.QuarantineRoutes;
import dev.staffetta.admin.mail.QueueRoutes;
import dev.staffetta.admin.mail.SpamModelRoutes;
import dev.staffetta.admin.mail.ThrottleRoutes;
import dev.staffetta.admin.mail.TraceRoutes;
import dev.staffetta.admin.migration.MigrationJobRoutes;
import dev.staffetta.admin.openapi.OpenApiRoutes;
import dev.staffetta.admin.reclaim.ClusterReclaimer;
import dev.staffetta.admin.reclaim.ReclaimRoutes;
import dev.staffetta.admin.scim.ScimStatusRoutes;
import dev.staffetta.admission.AdmissionControl;
import dev.staffetta.backup.schedule.BackupControl;
import dev.staffetta.check.StoreCheckService;
import dev.staffetta.deliverability.DeliverabilityStats;
import dev.staffetta.dnsrecords.DnsStatusStore;
import dev.staffetta.dnsrecords.SendingAddressMonitor;
import dev.staffetta.domain.BrandingStore;
import dev.staffetta.domain.DomainSenderLists;
import dev.staffetta.domain.listing.DomainCatalog;
import dev.staffetta.metrics.TrafficHistory;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DkimRotation;
import dev.staffetta.ports.Identities;
import dev.staffetta.ports.MailTrace;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.SingleSignOn;
import dev.staffetta.ports.UsageReport;
import dev.staffetta.ports.VacationSettingsStore;
import dev.staffetta.recall.Recalls;
import dev.staffetta.recovery.PartitionRecoverer;
import dev.staffetta.relay.throttle.ThrottleAdmin;
import dev.staffetta.store.fileerasure.FileErasure;
import dev.staffetta.store.jobs.JobControl;
import dev.staffetta.undelete.Undelete;
import dev.staffetta.upgrade.UpgradeService;
import dev.staffetta.webhook.WebhookAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Assembles the {@link RouteTable} from the entries of each topic. */
final class AdminRoutes {
  private AdminRoutes() {}

  /** Builds the table without calling any service: the node may not have joined its cluster yet. */
  static RouteTable table(
      Directory directory,
      QueueAdmin queues,
      AdminOperations operations,
      Supplier<CompletionStage<String>> metrics) {
    AdminServices services = operations.services();
    List<Endpoint> endpoints = new ArrayList<>();
    endpoints.addAll(new HealthRoutes(operations, metrics).endpoints());
    endpoints.addAll(new BackupRoutes(services).endpoints());
    endpoints.addAll(new BackupControlRoutes(services.supplier(BackupControl.class)).endpoints());
    endpoints.addAll(new NodeRoutes(operations).endpoints());
    endpoints.addAll(new RecoveryRoutes(services.supplier(PartitionRecoverer.class)).endpoints());
    endpoints.addAll(new JobRoutes(services.supplier(JobControl.class)).endpoints());
    endpoints.addAll(new ErasureRoutes(services.supplier(FileErasure.class)).endpoints());
    endpoints.addAll(new ReclaimRoutes(services.supplier(ClusterReclaimer.class)).endpoints());
    endpoints.addAll(new SupportBundleRoutes(services.supplier(SupportBundle.class)).endpoints());
    endpoints.addAll(new StoreCheckRoutes(services.supplier(StoreCheckService.class)).endpoints());
    endpoints.addAll(new SecretsRoutes(services.supplier(SecretsRoutes.Source.class)).endpoints());
    endpoints.addAll(new UpgradeRoutes(services.supplier(UpgradeService.class)).endpoints());
    endpoints.addAll(
        new DomainRoutes(
                directory, services.supplier(DomainCatalog.class), operations::domainAdvice)
            .endpoints());
    endpoints.addAll(new DnsStatusRoutes(services.supplier(DnsStatusStore.class)).endpoints());
    endpoints.addAll(new AccountRoutes(directory, services).endpoints());
    endpoints.addAll(
        new AccountLoginRoutes(operations.appPasswords(), operations.secondFactors()).endpoints());
    endpoints.addAll(new AccountSummaryRoutes(directory, services).endpoints());
    endpoints.addAll(new PasswordLinkRoutes(services).endpoints());
    endpoints.addAll(
        new VacationRoutes(services.supplier(VacationSettingsStore.class)).endpoints());
    endpoints.addAll(new SecureAccountRoutes(services).endpoints());
    endpoints.addAll(new AbuseRoutes(services).endpoints());
    endpoints.addAll(new SieveScriptRoutes(operations.scripts()).endpoints());
    endpoints.addAll(new SenderListRoutes(operations.senderLists()).endpoints());
    endpoints.addAll(
        new DomainSenderListRoutes(services.supplier(DomainSenderLists.class)).endpoints());
    endpoints.addAll(new RecallRoutes(services.supplier(Recalls.class)).endpoints());
    endpoints.addAll(
        new IdentityRoutes(directory, services.supplier(Identities.class)).endpoints());
    endpoints.addAll(new SharingRoutes(directory, services).endpoints());
    endpoints.addAll(new ApplyRoutes(directory, services).endpoints());
    endpoints.addAll(new AliasRoutes(directory).endpoints());
    endpoints.addAll(new DomainSettingsRoutes(services).endpoints());
    endpoints.addAll(new WebhookRoutes(services.supplier(WebhookAdmin.class)).endpoints());
    endpoints.addAll(new OidcRoutes(services.supplier(SingleSignOn.class)).endpoints());
    endpoints.addAll(new DkimRotationRoutes(services.supplier(DkimRotation.class)).endpoints());
    endpoints.addAll(
        new UsageRoutes(
                directory,
                services.supplier(UsageReport.class),
                services.supplier(DomainCatalog.class))
            .endpoints());
    endpoints.addAll(new PlanRoutes(services).endpoints());
    endpoints.addAll(new TrafficRoutes(services.supplier(TrafficHistory.class)).endpoints());
    endpoints.addAll(
        new LoadRoutes(directory, services.supplier(AdmissionControl.class)).endpoints());
    endpoints.addAll(
        new SendingAddressRoutes(services.supplier(SendingAddressMonitor.class)).endpoints());
    endpoints.addAll(
        new DeliverabilityRoutes(directory, services.supplier(DeliverabilityStats.class))
            .endpoints());
    endpoints.addAll(new TraceRoutes(services.supplier(MailTrace.class)).endpoints());
    endpoints.addAll(new ThrottleRoutes(services.supplier(ThrottleAdmin.class)).endpoints());
    endpoints.addAll(
        new SpamModelRoutes(services.supplier(SpamModelRoutes.Backend.class)).endpoints());
    endpoints.addAll(new DavImportRoutes(services).endpoints());
    endpoints.addAll(new MigrationRoutes(services).endpoints());
    endpoints.addAll(new MigrationJobRoutes(directory, services).endpoints());
    endpoints.addAll(new ScimStatusRoutes(services).endpoints());
    endpoints.addAll(new PoolRoutes(directory, services).endpoints());
    endpoints.addAll(new HoldRoutes(directory, services).endpoints());
    endpoints.addAll(new QuarantineRoutes(services).endpoints());
    endpoints.addAll(new QueueRoutes(queues, directory).endpoints());
    endpoints.addAll(new InboundMailRoutes(operations.incomingMail()).endpoints());
    Supplier<AccessControl> access = services.supplier(AccessControl.class);
    endpoints.addAll(new BrandingRoutes(services.supplier(BrandingStore.class)).endpoints());
    endpoints.addAll(new SupportRoutes(services).endpoints());
    endpoints.addAll(new TokenRoutes(access).endpoints());
    endpoints.addAll(new AdministratorRoutes(access).endpoints());
    endpoints.addAll(
        new UndeleteRoutes(services.supplier(Undelete.class), services.supplier(Identities.class))
            .endpoints());
    endpoints.addAll(new SessionRoutes(access).endpoints());
    endpoints.addAll(new AuditRoutes(services.supplier(Auditor.class), directory).endpoints());
    endpoints.addAll(new OpenApiRoutes(() -> new RouteTable(endpoints)).endpoints());
    return new RouteTable(endpoints);
  }
}
