package dev.staffetta.mailbox;

import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.EntityBacklogLimiter;
import java.util.ArrayList;
import java.util.List;

/**
 * A bounded buffer of commands that a mailbox cannot process yet. Owned by the mailbox's actor and
 * used only on its thread.
 *
 * @param <M> the commands
 */
final class CommandStash<M extends MailboxCommand> {
  private final List<M> commands = new ArrayList<>();
  private final EntityBacklogLimiter room = new EntityBacklogLimiter();

  /** Has a command wait. */
  void hold(M command) {
    if (room.tryAdmit(command)) {
      commands.add(command);
    }
  }

  /** All of them, in the order in which they came: they wait no more. */
  List<M> release() {
    List<M> released = List.copyOf(commands);
    released.forEach(room::release);
    commands.clear();
    return released;
  }

  boolean isEmpty() {
    return commands.isEmpty();
  }

  /** The actor ends. */
  void refuseAll() {
    release()
        .forEach(
            command ->
                command.refuse(
                    Refusal.Code.UNAVAILABLE, "temporarily unavailable, try again later"));
  }
}
