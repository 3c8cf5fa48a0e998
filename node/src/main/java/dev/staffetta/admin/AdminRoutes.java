package dev.staffetta.admin;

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
import dev.staffetta.admin.endpoint.Routes;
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
import dev.staffetta.admin.reclaim.ReclaimRoutes;
import dev.staffetta.admin.scim.ScimStatusRoutes;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.QueueAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Assembles the {@link RouteTable} from the entries of each topic. */
final class AdminRoutes {
  private static final List<Function<AdminServices, Routes>> TOPICS =
      List.of(
          HealthRoutes::new,
          BackupRoutes::new,
          BackupControlRoutes::new,
          NodeRoutes::new,
          RecoveryRoutes::new,
          JobRoutes::new,
          ErasureRoutes::new,
          ReclaimRoutes::new,
          SupportBundleRoutes::new,
          StoreCheckRoutes::new,
          SecretsRoutes::new,
          UpgradeRoutes::new,
          DomainRoutes::new,
          DnsStatusRoutes::new,
          AccountRoutes::new,
          AccountLoginRoutes::new,
          AccountSummaryRoutes::new,
          PasswordLinkRoutes::new,
          VacationRoutes::new,
          SecureAccountRoutes::new,
          AbuseRoutes::new,
          SieveScriptRoutes::new,
          SenderListRoutes::new,
          DomainSenderListRoutes::new,
          RecallRoutes::new,
          IdentityRoutes::new,
          SharingRoutes::new,
          ApplyRoutes::new,
          AliasRoutes::new,
          DomainSettingsRoutes::new,
          WebhookRoutes::new,
          OidcRoutes::new,
          DkimRotationRoutes::new,
          UsageRoutes::new,
          PlanRoutes::new,
          TrafficRoutes::new,
          LoadRoutes::new,
          SendingAddressRoutes::new,
          DeliverabilityRoutes::new,
          TraceRoutes::new,
          ThrottleRoutes::new,
          SpamModelRoutes::new,
          DavImportRoutes::new,
          MigrationRoutes::new,
          MigrationJobRoutes::new,
          ScimStatusRoutes::new,
          PoolRoutes::new,
          HoldRoutes::new,
          QuarantineRoutes::new,
          QueueRoutes::new,
          InboundMailRoutes::new,
          BrandingRoutes::new,
          SupportRoutes::new,
          TokenRoutes::new,
          AdministratorRoutes::new,
          UndeleteRoutes::new,
          SessionRoutes::new,
          AuditRoutes::new);

  private AdminRoutes() {}

  /** Builds the table without calling any service: the node may not have joined its cluster yet. */
  static RouteTable table(
      Directory directory,
      QueueAdmin queues,
      AdminOperations operations,
      Supplier<CompletionStage<String>> metrics) {
    AdminServices services = operations.services();
    services.bind(Directory.class, directory);
    services.bind(QueueAdmin.class, queues);
    services.bind(AdminOperations.class, operations);
    services.bind(HealthRoutes.Metrics.class, metrics::get);
    List<Endpoint> endpoints = new ArrayList<>();
    TOPICS.forEach(topic -> endpoints.addAll(topic.apply(services).endpoints()));
    endpoints.addAll(new OpenApiRoutes(() -> new RouteTable(endpoints)).endpoints());
    return new RouteTable(endpoints);
  }
}
