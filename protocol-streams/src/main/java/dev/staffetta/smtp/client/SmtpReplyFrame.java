package dev.staffetta.smtp.client;

/** One unit of input from the server: a reply, or something that is not one. */
sealed interface SmtpReplyFrame permits ServerReply, SmtpReplyFrame.Garbled {
  /**
   * Something that is no answer; the answers after it cannot be told apart any more.
   *
   * @param why with the words that came
   */
  record Garbled(String why) implements SmtpReplyFrame {}
}
