package dev.staffetta.admin.account;

import dev.staffetta.admin.endpoint.AddressValidator;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.DomainSource;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.Operation;
import dev.staffetta.admin.endpoint.Role;
import dev.staffetta.admin.endpoint.Routes;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Suspension;
import dev.staffetta.ports.AccountRenames;
import dev.staffetta.ports.AliasDomains;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Identities;
import dev.staffetta.ports.Suspensions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Admin API routes that rename accounts, suspend accounts and domains, and link alias domains. */
public final class IdentityRoutes implements Routes {

  public static final Operation<RenameBody, ChangeResponse> RENAME_ACCOUNT =
      Operation.post(
              "/v1/accounts/{address}/rename",
              "renameAccount",
              "Give an account another address; the old one becomes an alias")
          .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
          .body(RenameBody.class, "to")
          .returns(ChangeResponse.class);

  public static final Operation<Void, SuspensionResponse> GET_ACCOUNT_SUSPENSION =
      Operation.get(
              "/v1/accounts/{account}/suspension",
              "getAccountSuspension",
              "Show whether an account is suspended")
          .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
          .returns(SuspensionResponse.class);

  public static final Operation<SuspensionBody, ChangeResponse> SUSPEND_ACCOUNT =
      Operation.put(
              "/v1/accounts/{account}/suspension",
              "suspendAccount",
              "Suspend an account; inbound is keep or defer")
          .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
          .body(SuspensionBody.class, "inbound")
          .returns(ChangeResponse.class);

  public static final Operation<Void, ChangeResponse> RESUME_ACCOUNT =
      Operation.delete(
              "/v1/accounts/{account}/suspension",
              "resumeAccount",
              "Resume an account; only an operator lifts an operator's suspension")
          .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
          .returns(ChangeResponse.class);

  public static final Operation<Void, SuspensionResponse> GET_DOMAIN_SUSPENSION =
      Operation.get(
              "/v1/domains/{domain}/suspension",
              "getDomainSuspension",
              "Show whether a domain is suspended")
          .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
          .returns(SuspensionResponse.class);

  public static final Operation<SuspensionBody, ChangeResponse> SUSPEND_DOMAIN =
      Operation.put(
              "/v1/domains/{domain}/suspension",
              "suspendDomain",
              "Suspend a domain; inbound is keep or defer")
          .body(SuspensionBody.class, "inbound")
          .returns(ChangeResponse.class);

  public static final Operation<Void, ChangeResponse> RESUME_DOMAIN =
      Operation.delete("/v1/domains/{domain}/suspension", "resumeDomain", "Resume a domain")
          .returns(ChangeResponse.class);

  public static final Operation<Void, AliasDomainsResponse> GET_ALIAS_DOMAINS =
      Operation.get(
              "/v1/domains/{domain}/alias-domains",
              "getAliasDomains",
              "Show a domain's alias domains, or whose alias it is")
          .allow(Role.DOMAIN_ADMIN, DomainSource.PATH)
          .returns(AliasDomainsResponse.class);

  public static final Operation<AliasOfBody, ChangeResponse> LINK_ALIAS_DOMAIN =
      Operation.put(
              "/v1/domains/{domain}/alias-of",
              "linkAliasDomain",
              "Make a new or empty domain an alias of another")
          .body(AliasOfBody.class, "target")
          .returns(ChangeResponse.class);

  public static final Operation<Void, ChangeResponse> UNLINK_ALIAS_DOMAIN =
      Operation.delete(
              "/v1/domains/{domain}/alias-of",
              "unlinkAliasDomain",
              "Make an alias domain an ordinary, empty domain")
          .returns(ChangeResponse.class);

  private final Directory directory;
  private final Supplier<Identities> identities;

  public IdentityRoutes(AdminServices services) {
    this(services.get(Directory.class), services.supplier(Identities.class));
  }

  private IdentityRoutes(Directory directory, Supplier<Identities> identities) {
    this.directory = directory;
    this.identities = identities;
  }

  @Override
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.of(RENAME_ACCOUNT, this::rename),
        Endpoint.of(
            GET_ACCOUNT_SUSPENSION,
            request ->
                suspensions()
                    .of(request.account())
                    .thenCombine(
                        suspensions().ofDomain(request.account().domain()),
                        SuspensionResponse::of)),
        Endpoint.of(
            SUSPEND_ACCOUNT,
            request ->
                changed(
                    suspensions()
                        .suspend(
                            request.account(),
                            new Suspension(defersMail(request), request.caller().isOperator())))),
        Endpoint.of(
            RESUME_ACCOUNT,
            request ->
                changed(suspensions().resume(request.account(), request.caller().isOperator()))),
        Endpoint.of(
            GET_DOMAIN_SUSPENSION,
            request ->
                suspensions()
                    .ofDomain(request.domain())
                    .thenApply(found -> SuspensionResponse.of(found, found))),
        Endpoint.of(
            SUSPEND_DOMAIN,
            request -> changed(suspensions().suspendDomain(request.domain(), defersMail(request)))),
        Endpoint.of(
            RESUME_DOMAIN, request -> changed(suspensions().resumeDomain(request.domain()))),
        Endpoint.of(
            GET_ALIAS_DOMAINS,
            request ->
                aliasDomains()
                    .targetOf(request.domain())
                    .thenCombine(aliasDomains().of(request.domain()), AliasDomainsResponse::new)),
        Endpoint.of(LINK_ALIAS_DOMAIN, request -> changed(link(request))),
        Endpoint.of(
            UNLINK_ALIAS_DOMAIN, request -> changed(aliasDomains().unlink(request.domain()))));
  }

  /** Keeps a domain administrator from evading an operator's suspension by removing the account. */
  static CompletionStage<Void> requireRemovable(
      AdminRequest request, Directory directory, Supplier<Identities> identities) {
    if (request.caller().isOperator()) {
      return CompletableFuture.completedStage(null);
    }
    return directory
        .isSuspended(request.account())
        .thenCompose(
            isSuspended ->
                isSuspended
                    ? identities.get().suspensions().of(request.account())
                    : CompletableFuture.completedStage(Optional.<Suspension>empty()))
        .thenAccept(
            found -> {
              if (found.filter(Suspension::isByOperator).isPresent()) {
                request.requireOperator("remove an account that an operator has suspended");
              }
            });
  }

  /** Keeps a domain administrator from moving an account out of a suspended domain. */
  static CompletionStage<Void> requireMayMove(
      AdminRequest request, String from, String to, Supplier<Identities> identities) {
    if (request.caller().isOperator() || from.equals(to)) {
      return CompletableFuture.completedStage(null);
    }
    return identities
        .get()
        .suspensions()
        .ofDomain(from)
        .thenAccept(
            suspension -> {
              if (suspension.isPresent()) {
                request.requireOperator("move an account out of a suspended domain");
              }
            });
  }

  private CompletionStage<ChangeResponse> rename(AdminRequest request) {
    MailAddress from = request.address();
    MailAddress to = AddressValidator.address(required(request.body(RenameBody.class).to(), "to"));
    request.requireDomain(to.domain());
    AccountRenames renames = identities.get().renames();
    return accountToRename(from, to)
        .thenCompose(
            account ->
                request
                    .requireAuthorityOver(account)
                    .thenRun(() -> request.auditAccount(account))
                    .thenCompose(
                        allowed ->
                            requireMayMove(request, account.domain(), to.domain(), identities))
                    .thenCompose(allowed -> renames.rename(account, to))
                    .thenApply(
                        renamed ->
                            new ChangeResponse(!renamed.address().equals(account.address()))));
  }

  /** A repeated request finds the account at its new address, with the old one as its alias. */
  private CompletionStage<AccountId> accountToRename(MailAddress from, MailAddress to) {
    return directory
        .findAccount(from)
        .thenCompose(
            atOld ->
                atOld
                    .map(CompletableFuture::completedStage)
                    .orElseGet(
                        () ->
                            directory
                                .findAccount(to)
                                .thenCompose(
                                    atNew ->
                                        atNew.isEmpty()
                                            ? directory.requireAccount(from)
                                            : directory
                                                .resolvesTo(from, atNew.get())
                                                .thenCompose(
                                                    isAlias ->
                                                        isAlias
                                                            ? CompletableFuture.completedStage(
                                                                atNew.get())
                                                            : directory.requireAccount(from)))));
  }

  /**
   * Links an alias domain. The target is checked first, so that a mistyped target leaves no new
   * domain behind.
   */
  private CompletionStage<Boolean> link(AdminRequest request) {
    String domain = request.domain();
    String target =
        AddressValidator.domain(required(request.body(AliasOfBody.class).target(), "target"));
    request.requireDomain(target);
    return aliasDomains()
        .targetOf(target)
        .thenCompose(
            ofTarget -> {
              if (ofTarget.isPresent()) {
                throw new Refusal(
                    Refusal.Code.CANNOT,
                    "%s is an alias domain itself; name its target %s"
                        .formatted(target, ofTarget.get()));
              }
              return directory
                  .addDomain(domain)
                  .exceptionally(
                      failure -> {
                        if (Refusal.of(failure).code() != Refusal.Code.ALREADYEXISTS) {
                          throw Refusal.of(failure);
                        }
                        return null;
                      });
            })
        .thenCompose(added -> aliasDomains().link(domain, target));
  }

  private Suspensions suspensions() {
    return identities.get().suspensions();
  }

  private AliasDomains aliasDomains() {
    return identities.get().aliasDomains();
  }

  private static boolean defersMail(AdminRequest request) {
    String inbound =
        request.text().isBlank()
            ? "keep"
            : request.body(SuspensionBody.class).inbound().orElse("keep");
    return Suspension.parse(inbound)
        .orElseThrow(() -> new IllegalArgumentException("'inbound' must be keep or defer"))
        .defersMail();
  }

  private static String required(Optional<String> value, String name) {
    return value.orElseThrow(() -> new IllegalArgumentException("'" + name + "' is missing"));
  }

  private static CompletionStage<ChangeResponse> changed(CompletionStage<Boolean> change) {
    return change.thenApply(ChangeResponse::new);
  }

  public record RenameBody(Optional<String> to) {}

  public record SuspensionBody(Optional<String> inbound) {}

  public record AliasOfBody(Optional<String> target) {}

  /** Whether a request changed anything; false if the requested state already held. */
  public record ChangeResponse(boolean changed) {}

  /**
   * A suspension as the API shows it.
   *
   * @param suspended whether the account or domain itself is suspended
   * @param inbound keep or defer
   * @param by operator or domain-admin
   */
  public record SuspensionResponse(
      boolean suspended, Optional<String> inbound, Optional<String> by, boolean domainSuspended) {
    static SuspensionResponse of(
        Optional<Suspension> suspension, Optional<Suspension> domainSuspension) {
      return new SuspensionResponse(
          suspension.isPresent(),
          suspension.map(Suspension::inbound),
          suspension.map(found -> found.isByOperator() ? "operator" : "domain-admin"),
          domainSuspension.isPresent());
    }
  }

  /** The target of an alias domain, or the alias domains of a target. */
  public record AliasDomainsResponse(Optional<String> aliasOf, List<String> aliasDomains) {}
}
