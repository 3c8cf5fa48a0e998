/**
 * Fault injection for outbound mail: clients submit to every node while nodes are killed and
 * destinations fail. Every accepted message must be delivered or bounced, which {@link
 * dev.staffetta.nemesis.relay.RelayChecker} checks.
 */
package dev.staffetta.nemesis.relay;
