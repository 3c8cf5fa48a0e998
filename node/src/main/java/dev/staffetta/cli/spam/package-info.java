/**
 * The commands for the cluster's spam model. Start at {@link dev.staffetta.cli.spam.SpamCommand}.
 */
package dev.staffetta.cli.spam;
