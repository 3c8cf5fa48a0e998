package dev.staffetta.imap.session;

import dev.staffetta.config.Unicode;
import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.reply.ImapResponseCode;
import java.util.Optional;

/**
 * Handles IDLE (RFC 2177): changes in the selected mailbox are reported immediately, until DONE.
 */
record IdleHandler() implements ImapInputHandler {
  static void begin(ImapStepBuilder turn) {
    turn.send("+ idling");
    turn.setInputHandler(new IdleHandler());
    turn.sendUpdates();
    Notifier.push(turn);
  }

  @Override
  public void onFrame(ImapStepBuilder turn, ImapFrame frame) {
    if (frame instanceof ImapFrame.Line line) {
      turn.setInputHandler(ImapInputHandler.COMMAND);
      if (Unicode.toUpperCase(line.text().utf8String()).equals("DONE")) {
        turn.ok(ImapResponseCode.NONE, "IDLE completed");
      } else {
        turn.bad("Expected DONE to end IDLE");
      }
    } else if (frame instanceof ImapFrame.LineWithLiteral ahead) {
      RejectedCommandSkipper.refuse(
          turn, Optional.of(ahead.literal()), t -> t.bad("Expected DONE to end IDLE"));
    } else if (frame instanceof ImapFrame.OverlongLine overlong) {
      RejectedCommandSkipper.refuse(
          turn, overlong.literal(), t -> t.bad("Expected DONE to end IDLE"));
    }
  }
}
