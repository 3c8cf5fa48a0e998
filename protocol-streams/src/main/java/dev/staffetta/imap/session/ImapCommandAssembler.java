package dev.staffetta.imap.session;

import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.framing.ImapFramingMode;
import dev.staffetta.imap.grammar.AppendCommandPrefix;
import dev.staffetta.imap.grammar.ImapCommandParser;
import dev.staffetta.imap.grammar.ImapParseResult;
import dev.staffetta.imap.reply.ImapReply;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Collects the lines and literals of an incoming command, except the message of an APPEND.
 *
 * @param soFar all of it that came
 * @param literals how many of them it has
 */
record ImapCommandAssembler(ByteString soFar, int literals) implements ImapInputHandler {
  /** APPEND's message is its first literal, or the second when the mailbox's name is one too. */
  private static final int LITERALS_OF_APPEND = 2;

  private static final ByteString LINE_END = ByteString.fromString("\r\n");

  @Override
  public void onFrame(ImapStepBuilder turn, ImapFrame frame) {
    if (frame instanceof ImapFrame.Line line) {
      turn.setInputHandler(ImapInputHandler.COMMAND);
      whole(turn, soFar.concat(line.text()));
    } else if (frame instanceof ImapFrame.LineWithLiteral ahead) {
      literalAhead(turn, soFar.concat(ahead.text()), ahead.literal());
    } else if (frame instanceof ImapFrame.Chunk chunk) {
      turn.setInputHandler(new ImapCommandAssembler(soFar.concat(chunk.bytes()), literals));
    } else if (frame instanceof ImapFrame.OverlongLine overlong) {
      ByteString start = soFar.isEmpty() ? overlong.start() : soFar;
      RejectedCommandSkipper.refuse(
          turn,
          ImapCommandParser.tag(start),
          overlong.literal(),
          "the line is longer than " + turn.settings().maxLineInBytes() + " octets");
    }
  }

  private static void whole(ImapStepBuilder turn, ByteString bytes) {
    ImapParseResult parsed = ImapCommandParser.parse(bytes, turn.state().nameEncoding());
    if (parsed instanceof ImapParseResult.Valid understood) {
      ImapCommandHandler.begin(turn, understood.tag(), understood.command());
    } else if (parsed instanceof ImapParseResult.Bad bad) {
      ImapCommandHandler.rejectMalformed(turn, bad.tag(), bad.why());
    }
  }

  private void literalAhead(ImapStepBuilder turn, ByteString bytes, ImapFrame.Literal literal) {
    AppendCommandPrefix.PrefixParseResult reading =
        literals < LITERALS_OF_APPEND
            ? AppendCommandPrefix.read(bytes, turn.state().nameEncoding())
            : new AppendCommandPrefix.OtherLiteral();
    if (reading instanceof AppendCommandPrefix.MessageLiteral next) {
      AppendHandler.begin(turn, next.append(), literal);
    } else if (reading instanceof AppendCommandPrefix.Malformed wrong) {
      RejectedCommandSkipper.refuse(
          turn, wrong.bad().tag(), Optional.of(literal), wrong.bad().why());
    } else {
      ordinaryLiteral(turn, bytes, literal);
    }
  }

  private void ordinaryLiteral(ImapStepBuilder turn, ByteString bytes, ImapFrame.Literal literal) {
    int limit =
        turn.state().isAuthenticated()
            ? turn.settings().maxCommandInBytes()
            : turn.settings().maxCommandBeforeLoginInBytes();
    if (literal.size() > limit - bytes.size()) {
      RejectedCommandSkipper.refuse(
          turn,
          ImapCommandParser.tag(bytes),
          Optional.of(literal),
          "a command with its literals may be at most " + limit + " octets long");
      return;
    }
    if (literal.synchronizing()) {
      turn.send("+ Ready for " + literal.size() + " octets");
    }
    turn.emit(new ImapReply.SetFramingMode(new ImapFramingMode.Literal(literal.size())));
    turn.setInputHandler(new ImapCommandAssembler(bytes.concat(LINE_END), literals + 1));
  }
}
