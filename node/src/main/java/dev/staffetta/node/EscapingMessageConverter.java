package dev.staffetta.node;

import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/** The log pattern's {@code %visible} converter: the message, escaped to one line. */
public final class EscapingMessageConverter extends MessageConverter {
  @Override
  public String convert(ILoggingEvent event) {
    return ControlCharacterEscaper.escape(super.convert(event));
  }
}
