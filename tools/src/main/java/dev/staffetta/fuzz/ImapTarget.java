package dev.staffetta.fuzz;

import java.util.List;
import org.apache.pekko.util.ByteString;

/** An IMAP session on a mailbox with two messages. */
final class ImapTarget implements FuzzTarget {
  @Override
  public void run(ByteString input) {
    Sessions.run(Account.withSamples().imap(), Inputs.withCrlf(input));
  }

  @Override
  public List<ByteString> borrowedSeeds() {
    return Sessions.dialogues("imap");
  }
}
