/** JMAP quotas: an account's storage limit and usage (RFC 9425). */
package dev.staffetta.jmap.quota;
