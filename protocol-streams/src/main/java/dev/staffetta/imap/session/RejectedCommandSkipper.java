package dev.staffetta.imap.session;

import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.framing.ImapFramingMode;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.reply.ImapResponseCode;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Skips the rest of a command that was rejected before it was complete: whatever the client sends
 * of it without waiting is discarded, and then the rejection is sent.
 *
 * @param refusal says it
 */
record RejectedCommandSkipper(Consumer<ImapStepBuilder> refusal) implements ImapInputHandler {
  /** A non-synchronizing literal beyond so many times the largest message is not waited for. */
  private static final int MAX_SKIPPED_MESSAGES = 4;

  /**
   * A command is none.
   *
   * @param literal what it announced last
   */
  static void refuse(
      ImapStepBuilder turn, Optional<String> tag, Optional<ImapFrame.Literal> literal, String why) {
    refuse(turn, literal, t -> ImapCommandHandler.rejectMalformed(t, tag, why));
  }

  /**
   * A command is refused.
   *
   * @param literal what it announced last
   * @param refusal ends the command
   */
  static void refuse(
      ImapStepBuilder turn,
      Optional<ImapFrame.Literal> literal,
      Consumer<ImapStepBuilder> refusal) {
    if (literal.isEmpty() || literal.get().synchronizing()) {
      // The client waits for leave to send the literal, and the refusal says that it has none.
      turn.setInputHandler(ImapInputHandler.COMMAND);
      literal.ifPresent(l -> turn.readLines());
      refusal.accept(turn);
      return;
    }
    skip(turn, literal.get().size(), refusal);
  }

  /**
   * Drops so many octets and the rest of the command.
   *
   * @param refusal ends the command then
   */
  static void skip(ImapStepBuilder turn, long octets, Consumer<ImapStepBuilder> refusal) {
    if (octets > MAX_SKIPPED_MESSAGES * turn.settings().maxMessageInBytes()) {
      refusal.accept(turn);
      if (!turn.state().isClosing()) {
        turn.bye(
            ImapResponseCode.TOOBIG, "A literal of " + octets + " octets is too large to skip");
      }
      return;
    }
    turn.emit(new ImapReply.SetFramingMode(new ImapFramingMode.Skip(octets)));
    turn.setInputHandler(new RejectedCommandSkipper(refusal));
  }

  @Override
  public void onFrame(ImapStepBuilder turn, ImapFrame frame) {
    if (frame instanceof ImapFrame.Line) {
      turn.setInputHandler(ImapInputHandler.COMMAND);
      refusal.accept(turn);
    } else if (frame instanceof ImapFrame.LineWithLiteral ahead) {
      refuse(turn, Optional.of(ahead.literal()), refusal);
    } else if (frame instanceof ImapFrame.OverlongLine overlong) {
      refuse(turn, overlong.literal(), refusal);
    }
  }
}
