/**
 * A cluster of real processes on loopback, and its faults: kills, pauses, network partitions, full
 * disks. Independent of the client load.
 */
package dev.staffetta.nemesis.fault;
