package dev.staffetta.jmap.account;

import dev.staffetta.jmap.sharing.PrincipalIds;
import dev.staffetta.jmap.SharingCapability;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapIds;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.mail.MailCapability;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Rights;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds and describes the accounts that a user can access (RFC 8620 1.6.2). */
public final class JmapAccounts {
  private JmapAccounts() {}

  /** The user's access to the account with this id; empty if there is none, or no such account. */
  public static CompletionStage<Optional<Access>> find(
      JmapPorts ports, AccountId user, String accountId) {
    if (accountId.equals(JmapIds.of(user))) {
      return CompletableFuture.completedStage(Optional.of(Access.own(user)));
    }
    return ports
        .sharing()
        .sharedWith(user)
        .thenApply(
            all ->
                all.stream()
                    .filter(access -> JmapIds.of(access.owner()).equals(accountId))
                    .findFirst());
  }

  /** The Account object (RFC 8620 2). */
  public static ObjectNode json(Access access, JmapSettings settings) {
    ObjectNode account =
        JmapJson.object()
            .put("name", access.owner().address())
            .put("isPersonal", access.isOwn())
            .put("isReadOnly", SharedAccountPolicy.isReadOnly(access));
    ObjectNode capabilities = account.putObject("accountCapabilities");
    for (JmapCapability capability : JmapCapabilities.ALL) {
      if (capability.isAccountCapability() && SharedAccountPolicy.supports(access, capability)) {
        capabilities.set(capability.uri(), capability.accountProperties(settings));
      }
    }
    capabilities
        .withObjectProperty(MailCapability.MAIL.uri())
        .put("mayCreateTopLevelMailbox", access.accountRights().has(Rights.CREATE));
    if (access.isOwn()) {
      capabilities
          .withObjectProperty(SharingCapability.PRINCIPALS.uri())
          .put("currentUserPrincipalId", PrincipalIds.of(access.user()));
    }
    capabilities
        .putObject(SharingCapability.OWNER.uri())
        .put("accountIdForPrincipal", JmapIds.of(access.user()))
        .put("principalId", PrincipalIds.of(access.owner()));
    return account;
  }
}
