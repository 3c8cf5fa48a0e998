package dev.staffetta.smtp.session;

import dev.staffetta.smtp.SmtpService;
import dev.staffetta.smtp.message.IncomingMessage;
import dev.staffetta.wire.Backchannel;

/**
 * The dependencies with which an {@link SmtpEffect} is executed.
 *
 * @param message the connection's, if it sends one
 */
record SmtpSurroundings(SmtpService service, IncomingMessage message, Backchannel<?> session) {}
