/**
 * Measures the spam filter's accuracy on a public corpus, by SMTP through a real node. Start at
 * {@link dev.staffetta.load.spam.SpamFilterAccuracy}.
 */
package dev.staffetta.load.spam;
