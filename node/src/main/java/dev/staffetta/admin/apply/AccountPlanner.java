package dev.staffetta.admin.apply;

import dev.staffetta.admin.account.ImportedPassword;
import dev.staffetta.admin.apply.ApplyResult.Change;
import dev.staffetta.admin.apply.Declaration.Account;
import dev.staffetta.admin.apply.Declaration.At;
import dev.staffetta.admin.apply.Declaration.Domain;
import dev.staffetta.admin.apply.Step.Phase;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.SettingType;
import dev.staffetta.model.Suspension;
import dev.staffetta.ports.DeclaredPasswords;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Suspensions;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Plans the accounts of a domain, with their names, passwords, quotas and suspensions. */
record AccountPlanner(
    DesiredState desired, ApplyPorts ports, Problems problems, Consumer<Step> steps) {

  void plan(Domain domain, DomainSettings settings) {
    Map<String, AccountId> existing = desired.current().of(domain.name()).accounts();
    Optional<Integer> limit = settings.get(DomainSettings.MAX_ACCOUNTS);
    boolean isOverLimit =
        limit.filter(maximum -> desired.accountCount(domain) > maximum).isPresent();
    for (Account account : domain.accountsOrNone().values()) {
      Optional<AccountId> found = Optional.ofNullable(existing.get(account.address().localPart()));
      if (account.isAbsent()) {
        continue;
      }
      account.password().ifPresent(this::validate);
      if (found.isPresent()) {
        account
            .password()
            .filter(any -> account.isPasswordEnforced())
            .ifPresent(password -> planPassword(found.get(), password));
      } else if (isOverLimit) {
        problems.add(
            domain.line(),
            "%s would have more than %d accounts (max-accounts)"
                .formatted(domain.name(), limit.orElseThrow()));
      } else {
        planAddition(domain, account);
      }
      planAttributes(account, found);
      account.name().ifPresent(name -> planName(account.address(), found, name));
    }
    existing.forEach(
        (localPart, account) -> {
          if (!desired.hasAccount(domain, localPart)) {
            boolean mustRemoveFirst =
                limit.isPresent()
                    || domain.aliasOf().isPresent()
                    || desired.hasAlias(domain, localPart);
            int line =
                Optional.ofNullable(domain.accountsOrNone().get(localPart))
                    .map(Account::line)
                    .orElse(domain.line());
            steps.accept(
                Step.of(
                    mustRemoveFirst ? Phase.CLEAR_ACCOUNTS : Phase.REMOVE_ACCOUNTS,
                    new Change(line, "remove", "account", account.address(), ""),
                    () -> ports.directory().removeAccount(account)));
          }
        });
  }

  /** A file declares the operator's suspension, and leaves those of other parties alone. */
  private boolean differs(Optional<Suspension> current, Optional<Suspension> wanted) {
    return !current
        .flatMap(
            found -> ports.identities().suspensions().liftedBy(Suspension.Party.OPERATOR, found))
        .equals(wanted.flatMap(found -> found.entryOf(Suspension.Party.OPERATOR)));
  }

  static String describe(Optional<Suspension> suspension) {
    return suspension.map(found -> "suspended, inbound mail: " + found.inbound()).orElse("resumed");
  }

  private void validate(At<ImportedPassword> password) {
    if (password.value() instanceof ImportedPassword.Hashed hashed
        && !ports.passwords().isSupported(hashed.hash())) {
      problems.add(
          password.line(),
          "the password hash is malformed, has an unknown scheme, or takes too long to verify; 'staffetta account import --help' lists the schemes");
    }
  }

  private void planAddition(Domain domain, Account account) {
    MailAddress address = account.address();
    if (desired.hasAlias(domain, address.localPart())) {
      problems.add(
          account.line(),
          address
              + " is an alias, perhaps of a renamed account; to replace it, declare the alias absent");
    } else if (account.password().isEmpty()) {
      problems.add(
          account.line(),
          address
              + " does not exist yet and needs a 'password', 'password-hash' or 'initial-password'");
    } else {
      steps.accept(
          Step.of(
              Phase.ADD_ACCOUNTS,
              new Change(account.line(), "add", "account", address.toString(), ""),
              () -> add(account)));
    }
  }

  private CompletionStage<Void> add(Account account) {
    Directory directory = ports.directory();
    AccountId wanted = new AccountId(account.address().toString());
    ImportedPassword password = account.password().orElseThrow().value();
    if (password instanceof ImportedPassword.Hashed hashed) {
      CompletionStage<Void> imported = directory.importAccount(wanted, hashed.hash());
      return account.isPasswordEnforced()
          ? imported
              .thenCompose(done -> directory.requireAccount(account.address()))
              .thenCompose(added -> ports.passwords().recordHash(added, hashed.hash()))
          : imported;
    }
    return directory.addAccountWithFastHash(wanted, ((ImportedPassword.Plain) password).text());
  }

  private void planPassword(AccountId account, At<ImportedPassword> password) {
    Change change = new Change(password.line(), "change", "account", account.address(), "password");
    DeclaredPasswords passwords = ports.passwords();
    if (password.value() instanceof ImportedPassword.Hashed hashed) {
      steps.accept(
          Step.of(Phase.PASSWORDS, change, () -> passwords.setHash(account, hashed.hash()))
              .onlyIf(
                  () ->
                      isNew(
                          passwords.hasHash(account, hashed.hash()),
                          account,
                          hashed.hash(),
                          true)));
    } else if (password.value() instanceof ImportedPassword.Plain plain) {
      steps.accept(
          Step.of(
                  Phase.PASSWORDS,
                  change,
                  () -> ports.directory().handOver(account, plain.text(), OptionalLong.empty()))
              .onlyIf(
                  () ->
                      isNew(
                          passwords.hasPassword(account, plain.text()),
                          account,
                          plain.text(),
                          false)));
    }
  }

  /** A file that nobody has updated must not let a leaver or an intruder back in. */
  private CompletionStage<Boolean> isNew(
      CompletionStage<Boolean> isCurrent, AccountId account, String secret, boolean isHash) {
    return isCurrent
        .thenCompose(
            isSame ->
                isSame
                    ? CompletableFuture.completedStage(true)
                    : ports.passwords().wasEnded(account, secret, isHash))
        .thenApply(isKnown -> !isKnown);
  }

  private void planName(MailAddress address, Optional<AccountId> existing, At<String> name) {
    String detail = name.value().isEmpty() ? "no name" : "name " + name.value();
    steps.accept(
        Step.of(
                Phase.NAMES,
                new Change(name.line(), "change", "account", address.toString(), detail),
                () ->
                    ports
                        .directory()
                        .requireAccount(address)
                        .thenCompose(account -> ports.names().set(account, name.value())))
            .onlyIf(
                () ->
                    existing
                        .map(ports.names()::of)
                        .orElseGet(() -> CompletableFuture.completedStage(""))
                        .thenApply(before -> !before.equals(name.value()))));
  }

  /**
   * Plans an account's quota and suspension.
   *
   * @param existing empty for a new account, which gets its key only when the plan runs
   */
  private void planAttributes(Account account, Optional<AccountId> existing) {
    Directory directory = ports.directory();
    Suspensions suspensions = ports.identities().suspensions();
    String name = account.address().toString();
    Supplier<CompletionStage<AccountId>> id =
        () ->
            existing
                .map(CompletableFuture::completedStage)
                .orElseGet(() -> directory.requireAccount(account.address()));
    account
        .quota()
        .ifPresent(
            quota -> {
              long limit = quota.value();
              String detail =
                  "quota "
                      + (limit == Quotas.UNLIMITED
                          ? "unlimited"
                          : SettingType.SIZE.formatter().apply(limit));
              Step step =
                  Step.of(
                      Phase.QUOTAS,
                      new Change(quota.line(), "change", "account", name, detail),
                      () ->
                          id.get()
                              .thenCompose(
                                  found -> directory.setQuota(found, OptionalLong.of(limit))));
              steps.accept(
                  existing
                      .map(
                          found ->
                              step.onlyIf(
                                  () ->
                                      directory
                                          .quota(found)
                                          .thenApply(before -> before.limit() != limit)))
                      .orElse(step));
            });
    account
        .suspension()
        .filter(wanted -> existing.isPresent() || wanted.value().isPresent())
        .ifPresent(
            wanted -> {
              Step step =
                  Step.of(
                      Phase.FORWARDS_AND_SUSPENSIONS,
                      new Change(
                          wanted.line(), "change", "account", name, describe(wanted.value())),
                      () ->
                          id.get()
                              .thenCompose(
                                  found ->
                                      wanted.value().isPresent()
                                          ? suspensions.suspend(found, wanted.value().get())
                                          : suspensions.resume(found, Suspension.Party.OPERATOR)));
              steps.accept(
                  existing
                      .map(
                          found ->
                              step.onlyIf(
                                  () ->
                                      suspensions
                                          .of(found)
                                          .thenApply(before -> differs(before, wanted.value()))))
                      .map(
                          needed ->
                              wanted.value().isPresent()
                                  ? needed
                                  : needed.unless(() -> ports.isLeaver(account.address())))
                      .orElse(step));
            });
  }
}
