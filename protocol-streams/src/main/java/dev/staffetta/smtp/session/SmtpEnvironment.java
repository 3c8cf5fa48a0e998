package dev.staffetta.smtp.session;

import dev.staffetta.smtp.SmtpService;
import dev.staffetta.smtp.message.SmtpMessageReceiver;
import dev.staffetta.wire.SessionBackchannel;

/**
 * The dependencies with which an {@link SmtpEffect} is executed.
 *
 * @param message the connection's, if it sends one
 */
record SmtpEnvironment(
    SmtpService service, SmtpMessageReceiver message, SessionBackchannel<?> session) {}
