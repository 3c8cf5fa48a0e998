package dev.staffetta.model;

/**
 * The client that handed a message to this server.
 *
 * @param address its IP address; empty: unknown, or the server made the message itself
 * @param session names the session or its message in the log
 */
public record MailClient(String address, String session) {
  /** For mail that the server makes itself, such as bounces. */
  public static final MailClient NONE = new MailClient("", "");
}
