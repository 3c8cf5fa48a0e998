/**
 * The SMTP server session. {@code SmtpSession} passes each frame to the current input handler, the
 * command handler executes commands, and anything asynchronous is an {@code SmtpEffect}. Everything
 * but the effects is pure.
 */
package dev.staffetta.smtp.session;
