package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.AppPasswords.AppPassword;
import dev.staffetta.ports.BrowserSessions.Outcome;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /login}: browser login, and users' changes to their own credentials. Requests and
 * responses are JSON.
 */
final class LoginRoute extends JmapRoute {
  /** Passwords are short. */
  private static final long MAX_BYTES = 16 * 1024;

  /** Characters of a password that somebody chooses himself (NIST SP 800-63B 5.1.1.1). */
  private static final int MIN_PASSWORD_LENGTH = 8;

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
                    () ->
                        concat(
                            post(
                                () ->
                                    extractRequest(
                                        request ->
                                            told(
                                                (client, json) ->
                                                    logIn(
                                                        client, json, ServerOrigin.of(request))))),
                            delete(this::logOut))),
                path("password", () -> put(() -> own(this::changePassword))),
                path(
                    "two-factor",
                    () ->
                        concat(
                            get(() -> own((who, json) -> isOn(who.account()))),
                            post(() -> own(this::enrol)),
                            put(() -> own(this::confirm)),
                            delete(() -> own(this::turnOff)))),
                pathPrefix("programs", this::programs)));
  }

  private Route programs() {
    return concat(
        pathEndOrSingleSlash(
            () ->
                concat(
                    get(() -> own((who, json) -> programs(who.account()))),
                    post(() -> own(this::addProgram)))),
        path(
            name ->
                delete(
                    () ->
                        own(
                            (who, json) ->
                                done(
                                    context()
                                        .access()
                                        .appPasswords()
                                        .remove(who.account(), name))))));
  }

  /** Who asks, as far as it matters here. */
  private record Requester(AccountId account, String session, InetAddress client) {}

  /** With the request's JSON, and whence it comes. */
  private Route told(BiFunction<InetAddress, JsonNode, CompletionStage<HttpResponse>> answer) {
    return extractRequest(
        request ->
            respondOrProblem(
                () ->
                    JmapHttpResponses.read(request.entity(), MAX_BYTES, context())
                        .thenCompose(json -> answer.apply(client(request), json))));
  }

  static InetAddress client(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(RemoteAddress::getAddress)
        .orElseGet(InetAddress::getLoopbackAddress);
  }

  /** For who has logged in to a page: an app password may not make others. */
  private Route own(BiFunction<Requester, JsonNode, CompletionStage<HttpResponse>> answer) {
    return authenticated(
        login ->
            login.isBrowserSession()
                ? told(
                    (client, json) ->
                        answer.apply(
                            new Requester(login.account(), login.credential(), client), json))
                : complete(text(StatusCodes.FORBIDDEN, "log in at /login for this")));
  }

  private CompletionStage<HttpResponse> logIn(InetAddress client, JsonNode json, String origin) {
    return context()
        .access()
        .pages()
        .logIn(text(json, "address"), text(json, "password"), text(json, "code"), client)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.LoggedIn in
                    ? beginning(in.account(), origin)
                        .thenApply(
                            start ->
                                JmapHttpResponses.json(StatusCodes.OK, start)
                                    .addHeader(
                                        BrowserSessionCookie.setHeader(in.token(), in.until())))
                    : CompletableFuture.completedStage(
                        JmapHttpResponses.json(
                            StatusCodes.OK, JmapJson.object().put("wants", "code"))))
        .exceptionallyCompose(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              return refusal.code() == Refusal.Code.NOPERM
                  ? CompletableFuture.completedStage(
                      text(StatusCodes.UNAUTHORIZED, refusal.getMessage()))
                  : CompletableFuture.failedStage(refusal);
            });
  }

  /** What a page would ask for next: the session object, and where new mail is. */
  private CompletionStage<ObjectNode> beginning(AccountId account, String origin) {
    ObjectNode beginning =
        JmapJson.object().put("inbox", ImapObjectIds.of(MailboxId.inboxOf(account)));
    return context()
        .session(account)
        .thenApply(session -> beginning.set("session", session.json(origin)));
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
                                    .addHeader(BrowserSessionCookie.clearHeader()))));
  }

  private CompletionStage<HttpResponse> changePassword(Requester who, JsonNode json) {
    String next = text(json, "next");
    // Before the code is checked, which uses it up.
    if (next.codePointCount(0, next.length()) < MIN_PASSWORD_LENGTH) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.CANNOT,
              "a new password has " + MIN_PASSWORD_LENGTH + " characters at least"));
    }
    return checked(who, json)
        .thenCompose(right -> context().access().pages().mayChangePassword(who.account()))
        .thenCompose(
            isAllowed ->
                isAllowed
                    ? context().ports().directory().setPassword(who.account(), next)
                    : CompletableFuture.<Void>failedStage(
                        new Refusal(
                            Refusal.Code.CANNOT,
                            "your password is kept in your organization's directory; change it there")))
        .thenCompose(changed -> goOn(who, next));
  }

  /**
   * The new password has ended all logins; the page where it was chosen gets another one. Where
   * that takes a code, or cannot be done now, its reader logs in himself.
   */
  private CompletionStage<HttpResponse> goOn(Requester who, String password) {
    HttpResponse done = HttpResponse.create().withStatus(StatusCodes.NO_CONTENT);
    return context()
        .access()
        .pages()
        .logIn(who.account().address(), password, "", who.client())
        .thenApply(
            outcome ->
                outcome instanceof Outcome.LoggedIn in
                    ? done.addHeader(BrowserSessionCookie.setHeader(in.token(), in.until()))
                    : done)
        .exceptionally(failure -> done);
  }

  private CompletionStage<HttpResponse> isOn(AccountId account) {
    return context()
        .access()
        .secondFactors()
        .isEnabled(account)
        .thenApply(
            isOn -> JmapHttpResponses.json(StatusCodes.OK, JmapJson.object().put("isOn", isOn)));
  }

  private CompletionStage<HttpResponse> enrol(Requester who, JsonNode json) {
    return checked(who, json)
        .thenCompose(right -> context().access().secondFactors().enrol(who.account()))
        .thenApply(
            enrolment ->
                JmapHttpResponses.json(
                    StatusCodes.OK,
                    JmapJson.object()
                        .put("secret", enrolment.secret())
                        .put("uri", enrolment.uri().toString())
                        .set(
                            "qrCode", JmapJson.strings(QrCodes.rows(enrolment.uri().toString())))));
  }

  private CompletionStage<HttpResponse> confirm(Requester who, JsonNode json) {
    return context()
        .access()
        .secondFactors()
        .confirm(who.account(), text(json, "code"), Optional.of(who.session()))
        .thenApply(codes -> JmapHttpResponses.json(StatusCodes.OK, JmapJson.strings(codes)));
  }

  private CompletionStage<HttpResponse> turnOff(Requester who, JsonNode json) {
    return checked(who, json)
        .thenCompose(right -> done(context().access().secondFactors().disable(who.account())));
  }

  /**
   * Makes sure that it is the owner, not somebody at their open page: by password and TOTP code.
   */
  private CompletionStage<Void> checked(Requester who, JsonNode json) {
    if (text(json, "password").isEmpty()) {
      return CompletableFuture.failedStage(
          new Refusal(Refusal.Code.NOPERM, "this needs your password"));
    }
    return context()
        .access()
        .pages()
        .logIn(who.account().address(), text(json, "password"), text(json, "code"), who.client())
        .thenCompose(
            outcome -> {
              if (outcome instanceof Outcome.LoggedIn in) {
                return context().access().pages().logOut(in.token());
              }
              return CompletableFuture.failedStage(
                  new Refusal(
                      Refusal.Code.NOPERM, "this needs a code from your authenticator app"));
            });
  }

  private CompletionStage<HttpResponse> programs(AccountId account) {
    return context()
        .access()
        .appPasswords()
        .list(account)
        .thenApply(
            all -> {
              var list = JmapJson.array();
              for (AppPassword one : all) {
                var program = list.addObject().put("name", one.name());
                program.put("made", one.made().toString());
                one.lastUsed().ifPresent(day -> program.put("lastUsed", day.toString()));
              }
              return JmapHttpResponses.json(StatusCodes.OK, list);
            });
  }

  private CompletionStage<HttpResponse> addProgram(Requester who, JsonNode json) {
    return (text(json, "password").isEmpty()
            ? context().access().singleSignOn().requireRecentLogin(who.account(), who.session())
            : checked(who, json))
        .thenCompose(
            right ->
                context()
                    .access()
                    .appPasswords()
                    .add(who.account(), text(json, "name"), EnumSet.allOf(MailProtocol.class)))
        .thenApply(
            password ->
                JmapHttpResponses.json(
                    StatusCodes.OK, JmapJson.object().put("password", password)));
  }

  private static CompletionStage<HttpResponse> done(CompletionStage<Void> change) {
    return change.thenApply(done -> HttpResponse.create().withStatus(StatusCodes.NO_CONTENT));
  }

  private static String text(JsonNode json, String name) {
    return json.path(name).asText("");
  }
}
