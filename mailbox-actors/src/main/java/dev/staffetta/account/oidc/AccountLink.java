package dev.staffetta.account.oidc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * An account's tie to a user at a provider, as stored in its note.
 *
 * @param refreshToken encrypted; empty: the provider issued none, or has refused it
 * @param session the credential id of the last browser login
 * @param confirmed when the provider last said that the user is enabled
 * @param nextAttempt until then no node uses the refresh token: one is using it, or has failed to
 * @param isRefused whether the provider has refused the refresh token
 */
record AccountLink(
    String issuer,
    String subject,
    Optional<String> refreshToken,
    String session,
    Instant loggedIn,
    Instant confirmed,
    Instant nextAttempt,
    boolean isRefused) {
  static Optional<AccountLink> read(Optional<ByteString> note) {
    return note.flatMap(bytes -> OidcJson.parse(bytes.toArray()))
        .map(
            json ->
                new AccountLink(
                    json.path("issuer").asText(),
                    json.path("subject").asText(),
                    OidcJson.text(json, "refreshToken"),
                    json.path("session").asText(),
                    Instant.ofEpochMilli(json.path("loggedIn").asLong()),
                    Instant.ofEpochMilli(json.path("confirmed").asLong()),
                    Instant.ofEpochMilli(json.path("nextAttempt").asLong()),
                    json.path("refused").asBoolean()));
  }

  Optional<ByteString> toNote() {
    ObjectNode json =
        OidcJson.object()
            .put("issuer", issuer)
            .put("subject", subject)
            .put("refreshToken", refreshToken.orElse(""))
            .put("session", session)
            .put("loggedIn", loggedIn.toEpochMilli())
            .put("confirmed", confirmed.toEpochMilli())
            .put("nextAttempt", nextAttempt.toEpochMilli())
            .put("refused", isRefused);
    return Optional.of(ByteString.fromString(json.toString()));
  }

  AccountLink withNextAttempt(Instant time) {
    return new AccountLink(
        issuer, subject, refreshToken, session, loggedIn, confirmed, time, isRefused);
  }

  AccountLink confirmedAt(Instant now, String nextToken) {
    return new AccountLink(
        issuer, subject, Optional.of(nextToken), session, loggedIn, now, now, false);
  }

  AccountLink refused() {
    return new AccountLink(
        issuer, subject, Optional.empty(), "", loggedIn, confirmed, nextAttempt, true);
  }

  @Override
  public String toString() {
    return "AccountLink[" + issuer + "]";
  }
}
