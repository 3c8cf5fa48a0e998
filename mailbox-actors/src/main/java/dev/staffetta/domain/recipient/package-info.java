/**
 * Address lookup and alias expansion, and the caches of their results and of domain settings. Start
 * at {@link dev.staffetta.domain.recipient.RecipientResolver}.
 */
package dev.staffetta.domain.recipient;
