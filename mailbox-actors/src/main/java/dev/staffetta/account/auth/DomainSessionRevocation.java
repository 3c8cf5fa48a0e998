package dev.staffetta.account.auth;

import dev.staffetta.sharding.EntityMessage;

/** Tells nodes to end the sessions of all accounts of a domain. */
public record DomainSessionRevocation(String domain) implements EntityMessage {}
