package dev.staffetta.fuzz;

import dev.staffetta.smtp.client.ScriptedServer;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Replies of a remote server to our SMTP and LMTP client. */
final class SmtpClientTarget implements FuzzTarget {
  @Override
  public void run(ByteString input) {
    List<ByteString> segments = Inputs.segments(Inputs.withCrlf(input));
    ScriptedServer.replay(segments, false);
    ScriptedServer.replay(segments, true);
  }
}
