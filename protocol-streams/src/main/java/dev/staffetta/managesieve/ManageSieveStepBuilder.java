package dev.staffetta.managesieve;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.wire.SessionOutput;
import dev.staffetta.wire.StepBuilder;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Collects the new state, replies and effects of a ManageSieve session while it handles one input.
 */
final class ManageSieveStepBuilder
    extends StepBuilder<
        ManageSieveStepBuilder, ManageSieveState, SessionOutput, ManageSieveEnvironment> {
  private final ImapSettings settings;

  ManageSieveStepBuilder(ManageSieveState state, ImapSettings settings, Instant now) {
    super(state, now);
    this.settings = settings;
  }

  ImapSettings settings() {
    return settings;
  }

  /** The account that the client has logged in to. */
  AccountId account() {
    return state().login().orElseThrow().account();
  }

  void sendBytes(ByteString bytes) {
    emit(new SessionOutput.Bytes(bytes));
  }

  void ok(String text) {
    sendBytes(ManageSieveReplies.ok(text));
  }

  void no(Optional<ManageSieveReplies.Code> code, String text) {
    sendBytes(ManageSieveReplies.no(code, text));
  }

  void no(Refusal refusal) {
    no(ManageSieveReplies.Code.of(refusal), refusal.getMessage());
  }

  /** Answers what is no command here; whoever sends too many of them is sent away. */
  void bad(String text) {
    state(state().withError());
    if (state().errors() >= settings.maxBadCommands()) {
      bye(text + "; too many errors");
    } else {
      no(Optional.empty(), text);
    }
  }

  /** What the client sends next. */
  void expect(ManageSieveInputHandler next) {
    state(state().with(next));
  }

  /** Says farewell and closes. */
  void bye(String text) {
    sendBytes(ManageSieveReplies.bye(text));
    close();
  }

  /** Nothing more is said or heard. */
  void close() {
    emit(new SessionOutput.Close());
    expect(ManageSieveInputHandler.OVER);
  }

  /** Commands may be as long as whoever is there may send them. */
  void limitCommands() {
    emit(new SessionOutput.SetMode(new ManageSieveFramer.Limit(longestCommand())));
  }

  private int longestCommand() {
    return state().login().isPresent()
        ? ManageSieveSession.MAX_COMMAND_LENGTH
        : settings.maxCommandBeforeLoginInBytes();
  }
}
