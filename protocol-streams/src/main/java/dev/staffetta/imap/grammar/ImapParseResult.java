package dev.staffetta.imap.grammar;

import java.util.Optional;

/** The result of parsing the bytes of a command. */
public sealed interface ImapParseResult {
  /** A command with its tag. */
  record Valid(String tag, ImapCommand command) implements ImapParseResult {}

  /**
   * A syntax error.
   *
   * @param tag empty if there was none, so that the reply is untagged (RFC 3501 7.1.3)
   * @param why the error text for the client
   */
  record Bad(Optional<String> tag, String why) implements ImapParseResult {}
}
