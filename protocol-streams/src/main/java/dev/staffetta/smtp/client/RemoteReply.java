package dev.staffetta.smtp.client;

/**
 * The remote server's reply or, if there was none, a description of what happened.
 *
 * @param code three digits; 0 if there was no reply and {@code text} was generated locally
 * @param status the enhanced status code (RFC 3463), as received or the closest match
 * @param text the reply's lines joined by spaces, without code, status or control characters;
 *     limited to one line because it is stored with each message, recipient and attempt
 */
public record RemoteReply(int code, String status, String text) {
  public RemoteReply {
    text = LineTruncator.truncate(text);
  }

  /**
   * Whether a retry may succeed: true except for 5yz replies, and true for a 552 that stands for
   * 452.
   */
  public boolean isTemporary() {
    return status.startsWith("4");
  }

  /** Returns this reply with a temporary (4.x.x) status. */
  public RemoteReply asTemporary() {
    return isTemporary() ? this : new RemoteReply(code, "4" + status.substring(1), text);
  }

  /** Formats the reply as in SMTP: {@code 550 5.1.1 no such user}. */
  @Override
  public String toString() {
    return (code == 0 ? "" : code + " ") + status + " " + text;
  }
}
