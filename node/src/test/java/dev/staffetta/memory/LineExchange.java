package dev.staffetta.memory;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The largest input or reply of one command of a line-based protocol.
 *
 * @param setup commands that must succeed first
 * @param commands sent together; each gets one final reply
 * @param success the beginning of each final reply, if all goes well
 */
record LineExchange(
    String name, Protocol protocol, List<String> setup, List<String> commands, Pattern success) {
  /**
   * How a protocol replies.
   *
   * @param finalReply the beginning of a line that ends a reply, or the greeting
   * @param ok the same, for a success
   * @param refusal the same, for a temporary error or a named limit
   */
  record Protocol(int port, Pattern finalReply, Pattern ok, Pattern refusal) {
    Protocol(int port, String finalReply, String ok, String refusal) {
      this(port, Pattern.compile(finalReply), Pattern.compile(ok), Pattern.compile(refusal));
    }

    LineExchange exchange(String name, List<String> setup, List<String> commands) {
      return new LineExchange(name, this, setup, commands, ok);
    }
  }

  /** The same exchange, if this is its success. */
  LineExchange expecting(String regex) {
    return new LineExchange(name, protocol, setup, commands, Pattern.compile(regex));
  }

  @Override
  public String toString() {
    return name;
  }
}
