/**
 * Authentication for all protocols and web pages: password checks, LDAP, throttling of failed
 * logins, session revocation, and the ports for app passwords, browser sessions and two-factor
 * authentication.
 *
 * <p>Credentials are stored by the entity in {@code dev.staffetta.account} and hashed by {@code
 * dev.staffetta.account.password}.
 */
package dev.staffetta.account.auth;
