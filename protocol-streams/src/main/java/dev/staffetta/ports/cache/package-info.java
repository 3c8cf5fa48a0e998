/**
 * The header cache: what clients ask of every message in a folder, kept in the heap in the form in
 * which it is sent or compared. Start at {@link dev.staffetta.ports.cache.HeaderCache}. FETCH,
 * SEARCH and SORT each define their own columns.
 */
package dev.staffetta.ports.cache;
