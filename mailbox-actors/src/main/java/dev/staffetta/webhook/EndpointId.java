package dev.staffetta.webhook;

/** Names one endpoint. */
record EndpointId(Owner owner, String id) {}
