/**
 * The DNS records that a domain needs to send and receive mail: computing them ({@link
 * dev.staffetta.zone.ExpectedZoneBuilder}, a pure function) and checking that they are published
 * ({@link dev.staffetta.zone.DomainDnsChecker}). This package changes nothing, either in the
 * cluster or in DNS.
 */
package dev.staffetta.zone;
