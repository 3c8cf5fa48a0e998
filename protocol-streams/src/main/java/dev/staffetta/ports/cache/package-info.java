/**
 * The header cache: the data that clients request for every message in a folder, kept in the heap
 * in the form in which it is sent or compared. Start at {@link
 * dev.staffetta.ports.cache.HeaderCache}. FETCH, SEARCH and SORT each define their own columns.
 */
package dev.staffetta.ports.cache;
