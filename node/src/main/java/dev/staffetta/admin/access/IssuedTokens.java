package dev.staffetta.admin.access;

import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.admin.endpoint.Tenancy;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The admin API tokens that a domain administrator has created. */
public record IssuedTokens(AccessControl access) {

  /** Revokes an account's tokens, and with them those that they issued. Returns their names. */
  public CompletionStage<List<String>> revokeAll(AccountId account) {
    return access
        .administrators
        .grantsOf(account)
        .thenCompose(grants -> Stages.flatMap(grants, grant -> tokensOf(grant.tenancy())))
        .thenCompose(tokens -> revoke(account, tokens));
  }

  private CompletionStage<List<StoredToken>> tokensOf(Tenancy tenancy) {
    return access.tokens.list(tenancy.id(), "", "", 2 * TokenIssuer.MAX_PER_SCOPE);
  }

  private CompletionStage<List<String>> revoke(AccountId account, List<StoredToken> tokens) {
    List<StoredToken> issued =
        tokens.stream()
            .filter(
                token ->
                    token.issuer().kind() == Caller.Kind.ACCOUNT
                        && token.issuer().id().equals(account.key()))
            .distinct()
            .toList();
    return Stages.map(
        issued, token -> access.tokens.remove(token).thenApply(removed -> token.name()));
  }
}
