package dev.staffetta.account.auth;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Tells a login which account it is for. Answers may be two seconds old. */
public interface AccountLocator {

  /** The account that has exactly this address. */
  CompletionStage<Optional<LocatedAccount>> byAddress(MailAddress address);

  /** The account with this key, at its current address. */
  CompletionStage<Optional<LocatedAccount>> byKey(AccountId account);

  /**
   * An account that a domain lists.
   *
   * @param isSuspended whether it, or its domain, is
   */
  record LocatedAccount(AccountId account, boolean isSuspended) {}
}
