package dev.staffetta.account.auth;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.account.StoredPasskey;
import dev.staffetta.account.auth.Authenticator.LoginAttempt;
import dev.staffetta.account.auth.Authenticator.VerifiedLogin;
import dev.staffetta.model.BrowserClient;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.RelyingParty;
import dev.staffetta.ports.RequiredEnrolment;
import dev.staffetta.ports.TwoFactorAuth;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@link RequiredEnrolment}: sets up a first second factor for the password alone. Thread-safe. */
public record EnrolmentAtLogin(
    Authenticator authenticator,
    ShardedBrowserSessions sessions,
    LoginPolicy.Lookup policies,
    TwoFactorAuth totp,
    ShardedPasskeys passkeys,
    RollingUpgradeGate upgradeGate,
    Clock clock)
    implements RequiredEnrolment {

  @Override
  public CompletionStage<TwoFactorAuth.Enrolment> beginTotp(
      ClientCredentials.Password password, BrowserClient client) {
    return identify(password, client).thenCompose(login -> totp.enrol(login.account()));
  }

  @Override
  public CompletionStage<Enrolled> confirmTotp(
      ClientCredentials.Password password, String code, BrowserClient client) {
    return identify(password, client)
        .thenCompose(
            login ->
                totp.confirm(login.account(), code)
                    .thenCompose(codes -> open(login, Optional.empty(), codes, client)));
  }

  @Override
  public CompletionStage<JsonNode> beginPasskey(
      ClientCredentials.Password password, RelyingParty site, BrowserClient client) {
    return identify(password, client)
        .thenCompose(
            login ->
                passkeys.creationOptions(
                    login.account(), login.credentials().logins(), Optional.empty(), site));
  }

  @Override
  public CompletionStage<Enrolled> confirmPasskey(
      ClientCredentials.Password password,
      RelyingParty site,
      String name,
      JsonNode response,
      BrowserClient client) {
    return identify(password, client)
        .thenCompose(
            login ->
                passkeys
                    .add(
                        login.account(),
                        login.credentials().logins(),
                        Optional.empty(),
                        site,
                        name,
                        response)
                    .thenCompose(
                        added ->
                            open(
                                login,
                                Optional.of(added.passkey()),
                                added.recovery().codes(),
                                client)));
  }

  private CompletionStage<Enrolled> open(
      VerifiedLogin login,
      Optional<StoredPasskey> passkey,
      List<String> codes,
      BrowserClient client) {
    return sessions
        .openVerified(login, passkey, Optional.empty(), client)
        .thenApply(session -> new Enrolled(session, codes));
  }

  private CompletionStage<VerifiedLogin> identify(
      ClientCredentials.Password password, BrowserClient client) {
    LoginAttempt attempt = authenticator.loginAttempt(password.user(), client.address());
    return authenticator
        .attempt(attempt, () -> sessions.identify(attempt, password.password()))
        .thenCompose(
            login ->
                policies
                    .of(login.account())
                    .thenApply(
                        policy -> {
                          if (!policy.requiresEnrolment(login.credentials().logins())) {
                            throw new Refusal(
                                Refusal.Code.NOPERM,
                                "the account has nothing to set up; log in again");
                          }
                          // Before finalization, an administrator cannot reopen the period.
                          if (upgradeGate.isOpen(Feature.HOLDER_EPOCHS)
                              && !policy.allowsEnrolment(
                                  login.credentials().logins(), clock.instant())) {
                            throw LoginPolicy.enrolmentIsOver();
                          }
                          return login;
                        }));
  }
}
