/**
 * Fault injection with a history checker. {@code node/bin/nemesis} runs clients against a cluster
 * of real processes ({@link dev.staffetta.nemesis.load}), injects faults ({@link
 * dev.staffetta.nemesis.fault}), and checks what the clients observed ({@link
 * dev.staffetta.nemesis.history}).
 */
package dev.staffetta.nemesis;
