/**
 * Submission without an SMTP session, for JMAP: the same checks and signing as on the submission
 * port.
 */
package dev.staffetta.smtp.submission;
