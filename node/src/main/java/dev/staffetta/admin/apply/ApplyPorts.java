package dev.staffetta.admin.apply;

import dev.staffetta.async.Stages;
import dev.staffetta.domain.plan.Plans;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Suspension;
import dev.staffetta.ports.DeclaredPasswords;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DisplayNames;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.Identities;
import dev.staffetta.ports.Sharing;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The ports through which a declaration is compared and applied.
 *
 * @param isOffboarded whether the account has ever been offboarded
 */
public record ApplyPorts(
    Directory directory,
    DomainSettingsStore settings,
    Plans plans,
    Identities identities,
    DeclaredPasswords passwords,
    DeliveryService deliveries,
    Sharing sharing,
    DisplayNames names,
    Function<AccountId, CompletionStage<Boolean>> isOffboarded) {
  /** Whether an account is offboarded now. A file that nobody has updated must not undo that. */
  CompletionStage<Boolean> isLeaver(MailAddress address) {
    return directory
        .findAccount(address)
        .thenCompose(found -> Stages.filter(found.stream().toList(), isOffboarded))
        .thenCompose(found -> Stages.map(found, identities.suspensions()::of))
        .thenApply(
            all -> all.stream().flatMap(Optional::stream).anyMatch(Suspension::forwardsMail));
  }
}
