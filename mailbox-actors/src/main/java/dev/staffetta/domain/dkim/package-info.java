/**
 * The DKIM keys of domains, and signing with them. Their rotation is in {@code
 * dev.staffetta.domain.rotation}.
 */
package dev.staffetta.domain.dkim;
