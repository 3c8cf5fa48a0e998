package dev.staffetta.groupware.scheduling;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.groupware.CollectionSharing;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * What decides, when an outgoing record is handled, who gets it and how.
 *
 * @param isBlocked whether an account or its domain has an address on its block list
 * @param isUpgraded false while a node of release 0.3.0 could handle the record again. It would not
 *     recognize the message that hosted recipients share, and knows no organizer ids
 */
public record DispatchRules(
    CollectionSharing sharing,
    BiFunction<AccountId, MailAddress, CompletionStage<Boolean>> isBlocked,
    BooleanSupplier isUpgraded) {}
