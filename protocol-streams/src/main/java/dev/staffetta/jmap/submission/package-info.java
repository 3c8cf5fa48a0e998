/**
 * JMAP email submission (RFC 8621 6 and 7): the identities an account may send as, its sent
 * submissions, and pending ones, which can still be cancelled. Start reading at {@link
 * dev.staffetta.jmap.submission.SubmissionScheduler}.
 */
package dev.staffetta.jmap.submission;
