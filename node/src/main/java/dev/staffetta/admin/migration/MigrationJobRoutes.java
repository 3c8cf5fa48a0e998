package dev.staffetta.admin.migration;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterables;
import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.admin.endpoint.AddressValidator;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.DomainSource;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.EndpointBuilder;
import dev.staffetta.admin.endpoint.Parameter;
import dev.staffetta.admin.endpoint.Role;
import dev.staffetta.admin.migration.MigrationInfo.MigratedAccount;
import dev.staffetta.async.Stages;
import dev.staffetta.migrate.job.AccountStatus;
import dev.staffetta.migrate.job.MigrationAdmin;
import dev.staffetta.migrate.job.MigrationLog;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.Directory;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Admin API routes for a domain's migration. */
public final class MigrationJobRoutes {
  private static final String MIGRATION = "/v1/domains/{domain}/migration";
  private static final String ACCOUNT = "/v1/accounts/{account}/migration";
  private static final int MAX_ACCOUNTS_PER_REQUEST = 1000;

  private final Directory directory;
  private final Supplier<MigrationAdmin> migrations;
  private final Supplier<AccessControl> access;

  record MigrationResponse(Optional<MigrationInfo> migration) {}

  record MigratedAccountPage(List<MigratedAccount> accounts, Optional<String> next) {}

  public MigrationJobRoutes(Directory directory, AdminServices services) {
    this.directory = directory;
    this.access = services.supplier(AccessControl.class);
    this.migrations = services.supplier(MigrationAdmin.class);
  }

  public List<Endpoint> endpoints() {
    return List.of(
        forTenants(
                Endpoint.get(MIGRATION, "getMigration", "Show a domain's migration, if it has one"))
            .returns(MigrationResponse.class, this::show),
        forTenants(
                Endpoint.put(
                    MIGRATION,
                    "setMigration",
                    "Set up or change the migration from an IMAP server"))
            .body(MigrationRequest.class, "host", "port", "tls", "login", "exclude", "expunge")
            .returnsNothing(this::configure),
        forTenants(
                Endpoint.delete(
                    MIGRATION,
                    "deleteMigration",
                    "Stop a migration and delete its report; imported mail stays"))
            .returnsNothing(request -> migrations.get().delete(request.domain())),
        forTenants(Endpoint.post(MIGRATION + "/sync", "syncMigration", "Import all accounts now"))
            .returnsNothing(request -> migrations.get().sync(request.domain(), false)),
        forTenants(
                Endpoint.post(
                    MIGRATION + "/finish",
                    "finishMigration",
                    "Import all accounts a last time, then erase the passwords"))
            .returnsNothing(request -> migrations.get().sync(request.domain(), true)),
        forTenants(
                Endpoint.post(
                    MIGRATION + "/stop", "stopMigration", "Stop now and erase the passwords"))
            .returnsNothing(request -> migrations.get().stop(request.domain())),
        forTenants(
                Endpoint.get(
                    MIGRATION + "/accounts",
                    "listMigrationAccounts",
                    "List a migration's accounts with their progress, 100 at a time"))
            .query(
                Parameter.text("after", "The 'next' of the previous page"),
                Parameter.flag("problems", "Only accounts whose last run had an error"))
            .returns(MigratedAccountPage.class, this::list),
        forTenants(
                Endpoint.post(
                    MIGRATION + "/accounts",
                    "addMigrationAccounts",
                    "Add accounts or replace their logins, from rows of address,password,user"))
            .textBody("text/csv")
            .returnsNothing(this::add),
        forTenants(
                Endpoint.get(
                    ACCOUNT,
                    "getMigrationLog",
                    "Show what an account's last import skipped, and why"))
            .sensitive()
            .unaudited()
            .returns(MigrationLog.class, request -> migrations.get().log(request.account())),
        forTenants(
                Endpoint.delete(
                    ACCOUNT,
                    "removeMigrationAccount",
                    "Take an account out of the migration and erase its old password"))
            .returnsNothing(request -> migrations.get().remove(request.account())));
  }

  private static EndpointBuilder forTenants(EndpointBuilder endpoint) {
    return endpoint.allow(Role.DOMAIN_ADMIN, DomainSource.PATH);
  }

  private CompletionStage<MigrationResponse> show(AdminRequest request) {
    return migrations
        .get()
        .find(request.domain())
        .thenApply(
            found ->
                new MigrationResponse(
                    found.map(overview -> MigrationInfo.of(overview, request.caller()))));
  }

  private CompletionStage<Void> configure(AdminRequest request) {
    MigrationRequest body = request.body(MigrationRequest.class);
    return access
        .get()
        .originalIssuerOf(request.caller())
        .thenApply(issuer -> issuer.domains().stream().findFirst().orElse(request.domain()))
        .thenCompose(
            tenant ->
                migrations
                    .get()
                    .configure(
                        request.domain(),
                        body.toMigration(request.caller(), tenant),
                        body.secret().orElse("")));
  }

  private CompletionStage<MigratedAccountPage> list(AdminRequest request) {
    return migrations
        .get()
        .accounts(request.domain(), request.query("after").orElse(""), request.flag("problems"))
        .thenCompose(
            page ->
                Stages.mapInBatches(page, status -> describe(request.domain(), status))
                    .thenApply(
                        rows ->
                            new MigratedAccountPage(
                                rows.stream().flatMap(Optional::stream).toList(),
                                page.size() < MigrationAdmin.PAGE_SIZE
                                    ? Optional.empty()
                                    : Optional.of(Iterables.getLast(page).key()))));
  }

  /** Empty if the account has moved to another domain. */
  private CompletionStage<Optional<MigratedAccount>> describe(String domain, AccountStatus status) {
    return directory
        .withCurrentAddress(AccountId.ofKey(status.key()))
        .thenApply(
            account ->
                account.domain().equals(domain)
                    ? Optional.of(MigratedAccount.of(account, status))
                    : Optional.empty());
  }

  private CompletionStage<Void> add(AdminRequest request) {
    List<ImportList.Row> rows =
        ImportList.read(request.text().lines(), "the list", ImportList.IMAP_COLUMNS);
    if (rows.size() > MAX_ACCOUNTS_PER_REQUEST) {
      throw new IllegalArgumentException(
          "add at most " + MAX_ACCOUNTS_PER_REQUEST + " accounts at a time");
    }
    Set<MailAddress> addresses = new LinkedHashSet<>();
    for (ImportList.Row row : rows) {
      MailAddress address = AddressValidator.address(row.address());
      if (!address.domain().equals(request.domain())) {
        throw new IllegalArgumentException(address + " is not in " + request.domain());
      }
      if (!addresses.add(address)) {
        throw new IllegalArgumentException(address + " is listed twice");
      }
    }
    request.audit("accounts", Joiner.on(", ").join(addresses));
    return Stages.mapInBatches(rows, row -> login(request, row))
        .thenCompose(
            logins ->
                migrations
                    .get()
                    .add(
                        request.domain(),
                        logins,
                        request.caller().isOperator(),
                        request.caller().domains()));
  }

  private CompletionStage<MigrationAdmin.Login> login(AdminRequest request, ImportList.Row row) {
    String user =
        MigrationRequest.line("user", row.get(ImportList.Column.USER).orElse(row.address()));
    String password =
        MigrationRequest.line("password", row.get(ImportList.Column.PASSWORD).orElse(""));
    return directory
        .requireAccount(AddressValidator.address(row.address()))
        .thenCompose(
            account ->
                request
                    .requireAuthorityOver(account)
                    .thenCompose(
                        allowed ->
                            migrations
                                .get()
                                .login(
                                    request.caller().authority().orElseThrow(),
                                    account,
                                    user,
                                    password)));
  }
}
