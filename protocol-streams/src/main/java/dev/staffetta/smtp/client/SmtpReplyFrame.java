package dev.staffetta.smtp.client;

/** One unit of input from the server: a reply, or something that is not one. */
sealed interface SmtpReplyFrame permits ServerReply, SmtpReplyFrame.Garbled {
  /**
   * Input that is not a valid reply, after which later replies cannot be delimited.
   *
   * @param why a description that quotes the input
   */
  record Garbled(String why) implements SmtpReplyFrame {}
}
