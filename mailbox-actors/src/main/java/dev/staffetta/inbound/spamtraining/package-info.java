/**
 * Per-user spam filter training, stored in one {@link
 * dev.staffetta.inbound.spamtraining.SpamTrainingEntity} per account. {@link
 * dev.staffetta.inbound.spamtraining.SpamTrainingMailboxes} observes what users do with their mail,
 * and {@link dev.staffetta.inbound.spamtraining.SpamFilterService} classifies new mail with the
 * result. Features and scoring are in {@code dev.staffetta.spam}.
 */
package dev.staffetta.inbound.spamtraining;
