package dev.staffetta.admin;

import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.admin.access.ConsoleCookie;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.admin.endpoint.Role;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Authenticates the caller of a request. File-based tokens need no store and are valid only on the
 * admin port; sessions are valid only over HTTPS; named tokens are valid on both.
 */
record AdminAuthenticator(
    AdminToken token, AdminToken metricsToken, Supplier<AccessControl> access) {

  /** Empty if the request lacks valid credentials that the role needs. */
  CompletionStage<Optional<Caller>> authenticate(HttpRequest http, boolean isHttps, Role role) {
    if (role == Role.ANYONE) {
      return CompletableFuture.completedStage(Optional.of(Caller.ANONYMOUS));
    }
    String header = http.getHeader("Authorization").map(HttpHeader::value).orElse("");
    if (!isHttps && (token.isIn(header) || (role == Role.MONITOR && metricsToken.isIn(header)))) {
      return CompletableFuture.completedStage(Optional.of(Caller.ROOT));
    }
    Optional<String> namedToken = AdminToken.bearer(header).filter(AccessControl::isNamedToken);
    if (namedToken.isPresent()) {
      return access.get().authenticateToken(namedToken.get());
    }
    return ConsoleCookie.tokenOf(http)
        .filter(session -> isHttps && header.isEmpty())
        .map(session -> access.get().authenticateSession(session, AdminRequest.clientOf(http)))
        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
  }
}
