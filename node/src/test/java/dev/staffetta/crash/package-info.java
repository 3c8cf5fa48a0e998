/**
 * Kills a real process under load, and checks that each acknowledged message exists exactly once
 * and that no UID is reused. The checker uses only the mail protocols.
 */
package dev.staffetta.crash;
