/**
 * One node as a process: its data directory, ordered startup, graceful shutdown, and the wiring of
 * listeners, protocols, actors and store. This is the only package that knows all the others; the
 * wiring makes no decisions of its own.
 */
package dev.staffetta.node;
