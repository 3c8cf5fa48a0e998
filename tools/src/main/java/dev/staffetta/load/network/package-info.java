/**
 * Makes processes on one machine wait as if they had a real network and real disks. Start at {@link
 * dev.staffetta.load.network.SimulatedNetwork}.
 */
package dev.staffetta.load.network;
