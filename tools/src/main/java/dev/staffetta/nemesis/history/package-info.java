/**
 * Histories of client operations, and pure checks of the cluster's guarantees against them. Uses no
 * sockets, processes or clocks.
 */
package dev.staffetta.nemesis.history;
