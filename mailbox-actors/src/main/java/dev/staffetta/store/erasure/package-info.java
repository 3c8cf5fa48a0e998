/**
 * Erases the keys of purged domains and accounts, as their {@link
 * dev.staffetta.store.keys.KeyFamily} says. Start at {@link dev.staffetta.store.erasure.Erasures}.
 */
package dev.staffetta.store.erasure;
