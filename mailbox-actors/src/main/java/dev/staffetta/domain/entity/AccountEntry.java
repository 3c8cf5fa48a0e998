package dev.staffetta.domain.entity;

import dev.staffetta.domain.account.SieveFlagUpdater;
import dev.staffetta.model.Suspension;
import dev.staffetta.sharding.EntityMessage;
import java.util.Optional;

/**
 * All that a domain holds for one account, which moves with it in a rename.
 *
 * @param rulesPeriod see {@link SieveFlagUpdater}; 0: it has no scripts
 * @param suspension of the account itself, not of its domain
 */
public record AccountEntry(
    String key, Optional<AccountForward> forward, long rulesPeriod, Optional<Suspension> suspension)
    implements EntityMessage {}
