package dev.staffetta.admin;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.AppPasswords.AppPassword;
import dev.staffetta.ports.TwoFactorAuth;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/** Admin API routes for an account's app passwords and two-factor authentication. */
final class AccountLoginRoutes extends AdminDirectives {
  private final AppPasswords appPasswords;
  private final TwoFactorAuth secondFactors;

  AccountLoginRoutes(AppPasswords appPasswords, TwoFactorAuth secondFactors) {
    this.appPasswords = appPasswords;
    this.secondFactors = secondFactors;
  }

  Route route() {
    return concat(
        pathPrefix("accounts", () -> pathPrefix(this::appPasswords)),
        pathPrefix("accounts", () -> pathPrefix(this::secondFactor)));
  }

  private Route appPasswords(String account) {
    return pathPrefix(
        "app-passwords",
        () ->
            concat(
                path(name -> delete(() -> change(() -> remove(account, name)))),
                pathEnd(
                    () ->
                        concat(
                            get(() -> respond(() -> list(account))),
                            post(() -> adding(account)),
                            delete(() -> change(() -> removeAll(account)))))));
  }

  private CompletionStage<List<AppPasswordResponse>> list(String account) {
    return appPasswords
        .list(AddressValidator.account(account))
        .thenApply(all -> all.stream().map(AppPasswordResponse::of).toList());
  }

  private Route adding(String account) {
    return entity(
        Unmarshaller.entityToString(),
        json -> respond(() -> add(account, AdminJson.read(json, AppPasswordBody.class))));
  }

  private CompletionStage<NewAppPassword> add(String account, AppPasswordBody body) {
    return appPasswords
        .add(AddressValidator.account(account), body.required(), body.protocols())
        .thenApply(NewAppPassword::new);
  }

  private CompletionStage<Void> remove(String account, String name) {
    return appPasswords.remove(AddressValidator.account(account), name);
  }

  private CompletionStage<Void> removeAll(String account) {
    return appPasswords.removeAll(AddressValidator.account(account));
  }

  private Route secondFactor(String name) {
    return path(
        "two-factor",
        () ->
            concat(
                get(() -> respond(() -> twoFactor(AddressValidator.account(name)))),
                delete(() -> change(() -> secondFactors.disable(AddressValidator.account(name))))));
  }

  private CompletionStage<TwoFactorResponse> twoFactor(AccountId account) {
    return secondFactors.isEnabled(account).thenApply(TwoFactorResponse::new);
  }

  /**
   * A request's body that makes an app password.
   *
   * @param opens protocols; missing: all
   */
  record AppPasswordBody(Optional<String> name, Optional<List<String>> opens) {
    String required() {
      return name.orElseThrow(() -> new IllegalArgumentException("'name' is missing"));
    }

    Set<MailProtocol> protocols() {
      return opens
          .map(named -> named.stream().map(AppPasswordBody::protocol).collect(Collectors.toSet()))
          .orElseGet(() -> Set.of(MailProtocol.values()));
    }

    private static MailProtocol protocol(String name) {
      return Arrays.stream(MailProtocol.values())
          .filter(protocol -> protocol.name().equalsIgnoreCase(name))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "'" + name + "' is not a protocol; use imap, pop3, smtp or jmap"));
    }
  }

  /** The only time that an app password is told. */
  record NewAppPassword(String password) {}

  /**
   * An app password as the API shows it.
   *
   * @param made a time of UTC, as in 2026-01-02T03:04:05Z
   * @param lastUsed a day of UTC; null: never yet
   */
  record AppPasswordResponse(
      String name, List<String> opens, String made, Optional<String> lastUsed) {
    static AppPasswordResponse of(AppPassword password) {
      return new AppPasswordResponse(
          password.name(),
          password.opens().stream()
              .sorted()
              .map(protocol -> protocol.name().toLowerCase(Locale.ROOT))
              .toList(),
          password.made().toString(),
          password.lastUsed().map(LocalDate::toString));
    }
  }

  /** Whether pages ask for more than the password. */
  record TwoFactorResponse(boolean on) {}
}
