package dev.staffetta.account.auth;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Keeps operations on a whole domain away from the accounts that administer other domains, whose
 * mail could lead into those. An account without a role costs one read.
 *
 * @param rights completes when the admin API has started
 */
public record ProtectedAccounts(AccountDataStore accountData, CompletionStage<AdminRights> rights) {
  /** Whether an administrator's stored operation may reach the account. */
  public CompletionStage<Boolean> isOpenTo(Authority administrator, AccountId account) {
    return unlessAdministrator(account, known -> known.mayManage(administrator, account));
  }

  /** Whether the account's mail may be copied to another account of its domain. */
  public CompletionStage<Boolean> mayCopy(AccountId account, MailAddress reader) {
    return unlessAdministrator(account, known -> known.isAsProtected(reader, account));
  }

  private CompletionStage<Boolean> unlessAdministrator(
      AccountId account, Function<AdminRights, CompletionStage<Boolean>> check) {
    return accountData
        .read(account, AccountDataCodec.bytes(AccountDataTypes.ADMINISTRATOR))
        .thenCompose(
            roles ->
                roles.isEmpty()
                    ? CompletableFuture.completedStage(true)
                    : rights.thenCompose(check));
  }
}
