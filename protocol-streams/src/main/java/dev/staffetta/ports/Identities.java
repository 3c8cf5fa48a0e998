package dev.staffetta.ports;

/** The administrative operations that change who has an address, and who may use it. */
public record Identities(
    AccountRenames renames, Suspensions suspensions, AliasDomains aliasDomains) {}
