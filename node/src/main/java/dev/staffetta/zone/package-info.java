/**
 * The DNS records that a domain needs to send and receive mail: computing them ({@link
 * dev.staffetta.zone.WantedZone}, a pure function) and checking that they are published ({@link
 * dev.staffetta.zone.DomainCheck}). This package changes nothing, either in the cluster or in DNS.
 */
package dev.staffetta.zone;
