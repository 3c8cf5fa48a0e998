package dev.staffetta.admin;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Quotas;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.StringUnmarshallers;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/** Admin API routes for accounts. */
final class AccountRoutes extends AdminDirectives {
  private final Directory directory;

  AccountRoutes(Directory directory) {
    this.directory = directory;
  }

  Route route() {
    return concat(
        path("accounts", () -> get(() -> parameterOptional("domain", this::listAccounts))),
        pathPrefix("accounts", () -> path("import", () -> post(this::importing))),
        pathPrefix("accounts", () -> path(this::account)),
        pathPrefix("accounts", () -> pathPrefix(this::password)),
        pathPrefix("accounts", () -> pathPrefix(this::quota)),
        pathPrefix("accounts", () -> pathPrefix(this::lastLogin)));
  }

  private Route listAccounts(Optional<String> domain) {
    return respond(
        () ->
            new PerDomainLister(directory)
                .list(domain, directory::accounts)
                .thenApply(all -> all.stream().map(AccountId::address).toList()));
  }

  private Route account(String name) {
    return concat(
        put(() -> body(PasswordBody.class, body -> add(name, body))),
        delete(() -> change(() -> directory.removeAccount(AddressValidator.account(name)))));
  }

  private CompletionStage<Void> add(String name, PasswordBody body) {
    return directory.addAccount(AddressValidator.account(name), body.required());
  }

  private Route password(String name) {
    return path(
        "password", () -> put(() -> body(PasswordBody.class, body -> setPassword(name, body))));
  }

  private CompletionStage<Void> setPassword(String name, PasswordBody body) {
    return directory.setPassword(AddressValidator.account(name), body.required());
  }

  private Route quota(String name) {
    return path(
        "quota",
        () ->
            concat(
                get(() -> respond(() -> quotaOf(AddressValidator.account(name)))),
                put(() -> body(QuotaBody.class, body -> setQuota(name, body)))));
  }

  private CompletionStage<QuotaResponse> quotaOf(AccountId account) {
    return directory
        .accounts(account.domain())
        .thenCompose(
            all -> {
              if (!all.contains(account)) {
                throw new Refusal(Refusal.Code.NONEXISTENT, "there is no account " + account);
              }
              return directory.quota(account);
            })
        .thenApply(QuotaResponse::of);
  }

  private CompletionStage<Void> setQuota(String name, QuotaBody body) {
    return directory.setQuota(AddressValidator.account(name), body.octets());
  }

  private Route lastLogin(String name) {
    return path(
        "last-login",
        () ->
            get(
                () ->
                    respond(
                        () ->
                            directory
                                .lastLogin(AddressValidator.account(name))
                                .thenApply(LastLoginResponse::of))));
  }

  /** {@code first-line} numbers the lines of a file that comes in several requests. */
  private Route importing() {
    return parameterOptional(
        StringUnmarshallers.LONG,
        "first-line",
        firstLine ->
            parameterOptional(
                StringUnmarshallers.BOOLEAN,
                "make-domains",
                makesDomains -> importing(firstLine.orElse(1L), makesDomains.orElse(false))));
  }

  private Route importing(long firstLine, boolean makesDomains) {
    return extractMaterializer(
        materializer ->
            entity(
                Unmarshaller.entityToString(),
                csv ->
                    respond(
                        () ->
                            new AccountImporter(directory, makesDomains)
                                .run(csv, firstLine, materializer))));
  }

  /**
   * A last login as the API shows it; both null: none is known.
   *
   * @param day of UTC, as in 2026-01-02
   * @param protocol of that day's first login
   */
  record LastLoginResponse(Optional<String> day, Optional<String> protocol) {
    static LastLoginResponse of(Optional<Directory.LastLogin> last) {
      return new LastLoginResponse(
          last.map(login -> login.day().toString()),
          last.map(login -> login.protocol().name().toLowerCase(Locale.ROOT)));
    }
  }

  /** A request's body that sets a password. */
  record PasswordBody(Optional<String> password) {
    String required() {
      return AddressValidator.password(
          password.orElseThrow(() -> new IllegalArgumentException("'password' is missing")));
    }
  }

  /**
   * A request's body that sets a quota.
   *
   * @param limit octets; 0: none; missing: what the settings say
   */
  record QuotaBody(Optional<Long> limit) {
    OptionalLong octets() {
      if (limit.isEmpty()) {
        return OptionalLong.empty();
      }
      if (limit.get() < 0) {
        throw new IllegalArgumentException("'limit' is negative");
      }
      return OptionalLong.of(limit.get() == 0 ? Quotas.UNLIMITED : limit.get());
    }
  }

  /**
   * A quota as the API shows it.
   *
   * @param used octets
   * @param limit octets; 0: none
   */
  public record QuotaResponse(long used, long limit) {
    static QuotaResponse of(Quotas.Quota quota) {
      return new QuotaResponse(quota.used(), quota.isLimited() ? quota.limit() : 0);
    }
  }
}
