/**
 * The HTTP admin API of a running cluster, served by every node: its routes, its token and its
 * status reports. Every change goes through the ports {@link dev.staffetta.ports.Directory} and
 * {@link dev.staffetta.ports.QueueAdmin}, or is an operation of the node itself ({@link
 * dev.staffetta.admin.AdminOperations}); nothing here depends on an actor or a store. The
 * command-line client is in {@code dev.staffetta.cli.client}.
 */
package dev.staffetta.admin;
