package dev.staffetta.fuzz;

import dev.staffetta.dialogue.DialogueScript;
import dev.staffetta.dialogue.InMemoryConnection;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Drives the pure session of a line-based protocol. */
final class Sessions {
  /**
   * Every command costs something, however short it is, and a client may send any number of them.
   * The oracle judges what few commands can cost, so a session ends after this many reply lines.
   */
  private static final int MAX_REPLY_LINES = 400;

  private Sessions() {}

  /** Sends an input line by line, long lines in segments, and closes the connection. */
  static void run(InMemoryConnection<?, ?, ?, ?, ?> connection, ByteString input) {
    try {
      long replyLines = 0;
      for (ByteString segment : Inputs.segments(input)) {
        byte[] bytes = segment.toArrayUnsafe();
        int start = 0;
        for (int i = 0; i < bytes.length; i++) {
          if (bytes[i] == '\n' || i == bytes.length - 1) {
            String replies = Inputs.octets(connection.exchange(segment.slice(start, i + 1)));
            start = i + 1;
            replyLines += replies.lines().count();
            if (replyLines > MAX_REPLY_LINES || connection.isEnded()) {
              return;
            }
          }
        }
      }
      connection.endInput();
    } finally {
      connection.close();
    }
  }

  /** What the clients send in a folder of dialogue scripts. */
  static List<ByteString> dialogues(String protocol) {
    return DialogueScript.all("dialogues/" + protocol).stream()
        .map(
            script ->
                script
                    .with("extensions", "x")
                    .with("host", "mx.example.com")
                    .with("first-uid", "1")
                    .with("second-uid", "2"))
        .map(DialogueScript::sent)
        .toList();
  }
}
