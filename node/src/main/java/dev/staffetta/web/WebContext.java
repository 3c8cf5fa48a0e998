package dev.staffetta.web;

import dev.staffetta.account.auth.PasswordLinks;
import dev.staffetta.account.recovery.PasswordRecovery;
import dev.staffetta.account.recovery.StoredRecoveryAddresses;
import dev.staffetta.admission.AdmissionControl;
import dev.staffetta.config.Settings;
import dev.staffetta.domain.BrandingStore;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.UploadHandler;
import dev.staffetta.jmap.contact.ContactAccount;
import dev.staffetta.jmap.push.VapidKey;
import dev.staffetta.jmap.server.JmapProcessor;
import dev.staffetta.jmap.server.JmapRequest;
import dev.staffetta.jmap.server.JmapResponse;
import dev.staffetta.jmap.server.JmapSessionResource;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.notice.AccountLanguages;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.BrowserSessions;
import dev.staffetta.ports.LoginSecurity;
import dev.staffetta.ports.SingleSignOn;
import dev.staffetta.ports.SupportSessions;
import dev.staffetta.ports.TwoFactorAuth;
import dev.staffetta.ports.UidlTable;
import dev.staffetta.ports.groupware.CalendarLinks;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.groupware.Scheduling;
import dev.staffetta.setup.PublicServices;
import dev.staffetta.undelete.Undelete;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The node's services that the web routes use.
 *
 * @param ports access to mail, for the server's own work; a route uses {@link UserPorts}
 * @param logins authenticates requests
 * @param access what users manage themselves outside JMAP
 * @param feeds distributes account changes
 * @param uploads stores clients' uploads
 * @param desk the services that need no login
 * @param pushKey identifies the cluster to push services
 * @param importedUidls the POP3 unique-ids that another server gave a mailbox's messages, by UID
 */
public record WebContext(
    ActorSystem<?> system,
    Settings settings,
    JmapPorts ports,
    WebAuthenticator logins,
    AdmissionControl admission,
    Access access,
    AccountChangeFeeds feeds,
    UploadHandler uploads,
    JmapProcessor processor,
    DavService dav,
    PublicServices desk,
    VapidKeyProvider pushKey,
    Function<MailboxView, CompletionStage<UidlTable>> importedUidls) {
  public AccountLanguages languages() {
    return new AccountLanguages(ports.accountData(), desk.domainSettings());
  }

  /** Creates a context with its own change feeds, upload handler and processor. */
  public static WebContext of(
      ActorSystem<?> system,
      Settings settings,
      JmapPorts ports,
      WebAuthenticator logins,
      AdmissionControl admission,
      Access access,
      DavService dav,
      PublicServices desk,
      VapidKeyProvider pushKey,
      Function<MailboxView, CompletionStage<UidlTable>> importedUidls) {
    UploadHandler uploads = new UploadHandler(settings.jmap(), ports);
    return new WebContext(
        system,
        settings,
        ports,
        logins,
        admission,
        access,
        new AccountChangeFeeds(ports),
        uploads,
        new JmapProcessor(ports, settings.jmap(), uploads),
        dav,
        desk,
        pushKey,
        importedUidls);
  }

  /**
   * The JMAP session resource. While grants cannot be read, it lists only the user's own account.
   */
  CompletionStage<JmapSessionResource> session(AccountId account) {
    return sharedWith(account)
        .thenCombine(contactOwners(account), (shared, owners) -> session(account, shared, owners));
  }

  CompletionStage<JmapSessionResource> session(WebLogin login) {
    return sharedWith(login)
        .thenCombine(
            contactOwners(login), (shared, owners) -> session(login.account(), shared, owners));
  }

  private JmapSessionResource session(
      AccountId account, List<dev.staffetta.model.Access> shared, List<AccountId> contactOwners) {
    return JmapSessionResource.of(
        account, shared, contactOwners, settings.jmap(), pushKey.get().map(VapidKey::publicKey));
  }

  private CompletableFuture<List<AccountId>> contactOwners(WebLogin login) {
    return login.isSupport()
        ? CompletableFuture.completedFuture(List.of())
        : contactOwners(login.account());
  }

  private CompletableFuture<List<AccountId>> contactOwners(AccountId user) {
    return ContactAccount.owners(ports.groupware(), user)
        .exceptionally(failure -> List.of(user))
        .toCompletableFuture();
  }

  private CompletableFuture<List<dev.staffetta.model.Access>> sharedWith(WebLogin login) {
    return login.isSupport()
        ? CompletableFuture.completedFuture(List.of())
        : sharedWith(login.account());
  }

  private CompletableFuture<List<dev.staffetta.model.Access>> sharedWith(AccountId account) {
    return ports
        .sharing()
        .sharedWith(account)
        .exceptionally(failure -> List.of())
        .toCompletableFuture();
  }

  /**
   * Processes a request, and adds the resulting session state to the response.
   *
   * @throws dev.staffetta.jmap.JmapRequestException if the request as a whole is refused
   */
  CompletionStage<JmapResponse> process(
      JmapRequest request, WebLogin login, CloseSignal connection, RequestAbort abort) {
    CompletionStage<JmapResponse> processed =
        processor
            .guardedBy(login.guard(), login.memory())
            .process(request, login.account(), login.authority(), "", abort.fired());
    // The signal also fires when the server stops, and running requests are then answered in full.
    Runnable stopListening =
        connection.listen(
            () -> {
              if (connection.hasConnectionEnded()) {
                abort.fire();
              }
            });
    return processed
        .whenComplete((response, failure) -> stopListening.run())
        .thenCompose(
            response ->

                // An unavailable owner must not hold up the response. A wrong state only makes the
                // client fetch the session.
                sharedWith(login)
                    .completeOnTimeout(List.of(), 1, TimeUnit.SECONDS)
                    .thenCombine(
                        contactOwners(login)
                            .completeOnTimeout(List.of(login.account()), 1, TimeUnit.SECONDS),
                        (shared, owners) ->
                            response.withSessionState(
                                session(login.account(), shared, owners).state())));
  }

  /**
   * What users manage themselves outside JMAP.
   *
   * @param isAdministrator whether an account administers a domain
   * @param groupwareStore checks no rights: only for the export of the user's own data
   * @param consoleCookie gives the admin console's {@code Set-Cookie} value for a session token
   */
  public record Access(
      BrowserSessions pages,
      AppPasswords appPasswords,
      PasswordLinks passwordLinks,
      PasswordRecovery passwordRecovery,
      StoredRecoveryAddresses recoveryAddresses,
      TwoFactorAuth secondFactors,
      LoginSecurity security,
      RelyingParties relyingParties,
      SupportSessions support,
      BrandingStore branding,
      Function<AccountId, CompletionStage<Boolean>> isAdministrator,
      Undelete undelete,
      GroupwareStore groupwareStore,
      CalendarLinks calendarLinks,
      Scheduling scheduling,
      SingleSignOn singleSignOn,
      UnaryOperator<String> consoleCookie) {}
}
