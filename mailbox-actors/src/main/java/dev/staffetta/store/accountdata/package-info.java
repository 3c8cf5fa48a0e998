/**
 * Implements {@link dev.staffetta.ports.accountdata.AccountDataStore} as plain store values,
 * updated by compare-and-set. They need no entity, since nothing else depends on them.
 */
package dev.staffetta.store.accountdata;
