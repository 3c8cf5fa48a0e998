package dev.staffetta.smtp.grammar;

/** A syntax error in a command line, with the reply to send. Carries no stack trace. */
final class SmtpSyntaxException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient SmtpReply reply;

  SmtpSyntaxException(int code, String status, String text) {
    super(text, null, false, false);
    this.reply = SmtpReply.of(code, status, text);
  }

  SmtpReply reply() {
    return reply;
  }
}
