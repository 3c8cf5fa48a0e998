/**
 * Push notifications to devices that are not connected, through their vendors' push services (RFC
 * 8620 7.2, RFC 8030): subscriptions, and message encryption so that the service cannot read them.
 */
package dev.staffetta.jmap.push;
