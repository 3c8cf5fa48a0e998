/**
 * DKIM (RFC 6376 and RFC 8463): canonicalization, digests, keys and their DNS records. The package
 * depends on neither storage nor DNS; callers decide what is signed with which key and what follows
 * from a verdict.
 *
 * <p>{@link dev.staffetta.dkim.DkimSigner} signs outbound messages and {@link
 * dev.staffetta.dkim.DkimVerifier} verifies inbound messages.
 */
package dev.staffetta.dkim;
