package dev.staffetta.imap.session;

import dev.staffetta.imap.framing.ImapFrame;
import org.apache.pekko.util.ByteString;

/** Determines how the client's next frame is interpreted, and handles it. */
sealed interface ImapInputHandler
    permits ImapCommandAssembler,
        RejectedCommandSkipper,
        ImapLoginHandler.SaslResponseHandler,
        IdleHandler,
        AppendHandler {
  /** The handler at the start of a command. */
  ImapInputHandler COMMAND = new ImapCommandAssembler(ByteString.emptyByteString(), 0);

  void onFrame(ImapStepBuilder step, ImapFrame frame);
}
