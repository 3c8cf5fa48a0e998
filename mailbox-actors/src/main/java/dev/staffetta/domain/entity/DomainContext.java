package dev.staffetta.domain.entity;

import dev.staffetta.model.MailAddress;
import java.util.Optional;

/**
 * The inputs to a domain's decisions and replies other than its state.
 *
 * @param maxAliasTargets the maximum number of targets of an alias or forward
 * @param postmaster gets mail for postmaster where the domain has no such account or alias
 * @param lastChange sequence number of its last change; 0: it has none
 */
public record DomainContext(
    int maxAliasTargets, Optional<MailAddress> postmaster, long lastChange) {}
