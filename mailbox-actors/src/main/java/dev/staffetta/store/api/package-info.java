/**
 * The types that the store shares with its own subpackages and its users: peers, status, listeners
 * and errors. They depend on nothing else of the store.
 */
package dev.staffetta.store.api;
