package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.account.password.PasswordPolicy;
import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.AppPasswords.AppPassword;
import dev.staffetta.ports.BrowserSessions.Outcome;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /login}: browser login, and users' changes to their own credentials. Requests and
 * responses are JSON.
 */
final class LoginRoute extends OwnAccountRoute {
  /** Release 0.3.0 let browsers cache attachments for a year. */
  private static final RawHeader CLEAR_CACHE = RawHeader.create("Clear-Site-Data", "\"cache\"");

  LoginRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return pathPrefix(
        "login",
        () ->
            concat(
                pathEndOrSingleSlash(
                    () -> concat(post(() -> withJsonBody(this::logIn)), delete(this::logOut))),
                path("password", () -> put(() -> withBrowserSession(this::changePassword))),
                path(
                    "two-factor",
                    () ->
                        concat(
                            get(
                                () ->
                                    withBrowserSession(
                                        (requester, json) -> twoFactorStatus(requester))),
                            post(() -> withBrowserSession(this::enrol)),
                            put(() -> withBrowserSession(this::confirm)),
                            delete(() -> withBrowserSession(this::disableTwoFactor)))),
                path(
                    "recovery-codes",
                    () -> post(() -> withBrowserSession(this::replaceRecoveryCodes))),
                path("programs", this::appPasswords)));
  }

  private Route appPasswords() {
    return concat(
        get(() -> withBrowserSession((requester, json) -> appPasswords(requester))),
        post(() -> withBrowserSession(this::addAppPassword)),
        delete(() -> withBrowserSession(LoginRoute::removeAppPassword)));
  }

  /** The name is not in the path, where a browser would resolve {@code ..}. */
  private static CompletionStage<HttpResponse> removeAppPassword(
      Requester requester, JsonNode json) {
    return noContentAfter(
        requester.ports().appPasswords().remove(requester.account(), text(json, "name")));
  }

  private CompletionStage<HttpResponse> logIn(HttpRequest request, JsonNode json) {
    return context()
        .access()
        .pages()
        .logIn(text(json, "address"), text(json, "password"), text(json, "code"), browser(request))
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.LoggedIn in
                    ? initialData(in.account(), ServerOrigin.of(request))
                        .thenApply(
                            start ->
                                JmapHttpResponses.json(StatusCodes.OK, start)
                                    .addHeader(
                                        BrowserSessionCookie.setHeader(in.token(), in.until())))
                    : CompletableFuture.completedStage(ok(nextStep(outcome))))
        .exceptionallyCompose(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              return refusal.code() == Refusal.Code.NOPERM
                  ? CompletableFuture.completedStage(
                      text(StatusCodes.UNAUTHORIZED, refusal.getMessage()))
                  : CompletableFuture.failedStage(refusal);
            });
  }

  private static ObjectNode nextStep(Outcome outcome) {
    return outcome instanceof Outcome.CodeRequired factors
        ? JmapJson.object()
            .put("wants", "code")
            .put("hasTotp", factors.hasTotp())
            .put("hasPasskey", factors.hasPasskey())
        : JmapJson.object().put("wants", "enrolment");
  }

  /** What webmail would request next: the JMAP session object and the inbox's id. */
  private CompletionStage<ObjectNode> initialData(AccountId account, String origin) {
    ObjectNode data = JmapJson.object().put("inbox", ImapObjectIds.of(MailboxId.inboxOf(account)));
    return context()
        .session(account)
        .thenApply(session -> data.set("session", session.json(origin)));
  }

  private Route logOut() {
    return extractRequest(
        request ->
            respondOrProblem(
                () ->
                    BrowserSessionCookie.tokenOf(request)
                        .map(token -> context().access().pages().logOut(token))
                        .orElseGet(() -> CompletableFuture.completedStage(null))
                        .thenApply(
                            out ->
                                HttpResponse.create()
                                    .withStatus(StatusCodes.NO_CONTENT)
                                    .addHeader(CLEAR_CACHE)
                                    .addHeader(BrowserSessionCookie.clearHeader()))));
  }

  private CompletionStage<HttpResponse> changePassword(Requester requester, JsonNode json) {
    String newPassword = text(json, "next");
    // Check the rule first, since checking the TOTP code uses it up.
    Optional<String> violation =
        PasswordPolicy.violation(newPassword, requester.account().address());
    if (violation.isPresent()) {
      return CompletableFuture.failedStage(new Refusal(Refusal.Code.CANNOT, violation.get()));
    }
    return reauthenticate(requester, json)
        .thenCompose(verified -> context().access().pages().mayChangePassword(requester.account()))
        .thenCompose(
            isAllowed ->
                isAllowed
                    ? requester
                        .ports()
                        .jmap()
                        .directory()
                        .setPassword(requester.account(), newPassword, requester.securityEpoch())
                    : CompletableFuture.<Void>failedStage(
                        new Refusal(
                            Refusal.Code.CANNOT,
                            "your password is kept in your organization's directory; change it there")))
        .thenCompose(changed -> renewSession(requester, newPassword, json));
  }

  /**
   * A password change ends all sessions, so this logs the current browser in again. If that fails,
   * the user logs in manually.
   */
  private CompletionStage<HttpResponse> renewSession(
      Requester requester, String password, JsonNode proof) {
    HttpResponse done = HttpResponse.create().withStatus(StatusCodes.NO_CONTENT);
    return context()
        .access()
        .pages()
        .logInAgain(
            requester.account(),
            password,
            Optional.ofNullable(proof.path("passkey").path("id").textValue()),
            browser(requester.request()))
        .thenApply(
            outcome ->
                outcome instanceof Outcome.LoggedIn in
                    ? done.addHeader(BrowserSessionCookie.setHeader(in.token(), in.until()))
                    : done)
        .exceptionally(failure -> done);
  }

  private static CompletionStage<HttpResponse> twoFactorStatus(Requester requester) {
    return requester
        .ports()
        .secondFactors()
        .status(requester.account())
        .thenApply(
            status ->
                ok(
                    JmapJson.object()
                        .put("isOn", status.isEnabled())
                        .put("hasTotp", status.hasTotp())
                        .put("recoveryCodes", status.recoveryCodes())
                        .put("isRequired", status.deadline().isPresent())));
  }

  private CompletionStage<HttpResponse> enrol(Requester requester, JsonNode json) {
    return reauthenticateToEnrol(requester, json)
        .thenCompose(verified -> requester.ports().secondFactors().enrol(requester.account()))
        .thenApply(OwnAccountRoute::totpSetup);
  }

  private CompletionStage<HttpResponse> replaceRecoveryCodes(Requester requester, JsonNode json) {
    return reauthenticate(requester, json)
        .thenCompose(
            verified -> requester.ports().secondFactors().replaceRecoveryCodes(requester.account()))
        .thenApply(codes -> ok(JmapJson.strings(codes)));
  }

  private CompletionStage<HttpResponse> confirm(Requester requester, JsonNode json) {
    return requester
        .ports()
        .secondFactors()
        .confirm(requester.account(), text(json, "code"), Optional.of(requester.session()))
        .thenApply(codes -> JmapHttpResponses.json(StatusCodes.OK, JmapJson.strings(codes)));
  }

  private CompletionStage<HttpResponse> disableTwoFactor(Requester requester, JsonNode json) {
    return reauthenticate(requester, json)
        .thenCompose(
            verified ->
                noContentAfter(requester.ports().secondFactors().removeTotp(requester.account())));
  }

  private static CompletionStage<HttpResponse> appPasswords(Requester requester) {
    return requester
        .ports()
        .appPasswords()
        .list(requester.account())
        .thenApply(
            all -> {
              var list = JmapJson.array();
              for (AppPassword appPassword : all) {
                var entry = list.addObject().put("name", appPassword.name());
                entry.put("made", appPassword.made().toString());
                entry.put("mail", !appPassword.opens().equals(EnumSet.of(MailProtocol.DAV)));
                entry.put("dav", appPassword.opens().contains(MailProtocol.DAV));
                appPassword.lastUsed().ifPresent(day -> entry.put("lastUsed", day.toString()));
              }
              return JmapHttpResponses.json(StatusCodes.OK, list);
            });
  }

  private CompletionStage<HttpResponse> addAppPassword(Requester requester, JsonNode json) {
    boolean isBySingleSignOn = text(json, "password").isEmpty() && !json.has("passkey");
    return (isBySingleSignOn
            ? context()
                .access()
                .singleSignOn()
                .requireRecentLogin(requester.account(), requester.session())
            : reauthenticate(requester, json))
        .thenCompose(
            verified ->
                requester
                    .ports()
                    .appPasswords()
                    .add(
                        requester.account(),
                        text(json, "name"),
                        scope(json),
                        requester.securityEpoch(),
                        !isBySingleSignOn))
        .thenApply(
            password ->
                JmapHttpResponses.json(
                    StatusCodes.OK, JmapJson.object().put("password", password)));
  }

  private static Set<MailProtocol> scope(JsonNode json) {
    return switch (text(json, "scope")) {
      case "", "all" -> EnumSet.allOf(MailProtocol.class);
      case "mail" -> EnumSet.of(MailProtocol.IMAP, MailProtocol.POP3, MailProtocol.SMTP);
      case "dav" -> EnumSet.of(MailProtocol.DAV);
      default -> throw new Refusal(Refusal.Code.CANNOT, "the scope must be all, mail or dav");
    };
  }
}
