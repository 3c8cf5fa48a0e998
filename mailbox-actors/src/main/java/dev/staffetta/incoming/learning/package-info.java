/**
 * Per-user spam filter training, stored in one {@link
 * dev.staffetta.incoming.learning.SpamTrainingEntity} per account. {@link
 * dev.staffetta.incoming.learning.SpamTrainingMailboxes} observes what users do with their mail,
 * and {@link dev.staffetta.incoming.learning.SpamFilterService} classifies new mail with the
 * result. Features and scoring are in {@code dev.staffetta.junk}.
 */
package dev.staffetta.incoming.learning;
