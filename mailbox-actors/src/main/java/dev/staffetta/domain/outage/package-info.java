/**
 * Address lookups while a domain's partition has no quorum. Start at {@link
 * dev.staffetta.domain.outage.DomainLookups}.
 */
package dev.staffetta.domain.outage;
