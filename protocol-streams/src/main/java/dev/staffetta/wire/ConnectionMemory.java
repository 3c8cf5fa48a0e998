package dev.staffetta.wire;

import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.memory.Reservation;
import dev.staffetta.model.Refusal;
import java.util.Optional;

/**
 * Counts what one connection holds in a memory budget. Used on the thread of its stages.
 *
 * <p>A little is charged. More is reserved, from a share that the connections of an account, or of
 * an address before the login, have together. That share is apart from the one of the account's
 * tasks, and nothing waits for it, so commands cannot deadlock with the downloads that they start.
 */
final class ConnectionMemory {
  /** Sizes are rounded down to this, so that ordinary commands do not touch the shared budget. */
  private static final int STEP_BYTES = 8 * 1024;

  private static final int MAX_CHARGED_BYTES = 32 * 1024;

  private final MemoryBudget budget;
  private final boolean mayRefuse;
  private String owner;
  private long inputBytes;
  private long sessionBytes;
  private long countedBytes;
  private Optional<Reservation> reservation = Optional.empty();
  private boolean isRefused;

  /**
   * Starts with nothing held.
   *
   * @param mayRefuse false to charge any amount
   */
  ConnectionMemory(MemoryBudget budget, ConnectionInfo connection, boolean mayRefuse) {
    this.budget = budget;
    this.mayRefuse = mayRefuse;
    this.owner = connection.remote().getHostString();
  }

  /** Names the account for later reservations. */
  void setOwner(String accountKey) {
    owner = accountKey;
  }

  /** Sets the size of the input that is not parsed yet, which must be 0 in the end. */
  void setInput(long bytes) {
    inputBytes = bytes;
    update();
  }

  /** Sets the size of the session's state, command and replies, which must be 0 in the end. */
  void setSession(long bytes) {
    sessionBytes = bytes;
    update();
  }

  /** Whether there was once no room. The connection must then run no further command. */
  boolean isRefused() {
    return isRefused;
  }

  private void update() {
    long bytes = (inputBytes + sessionBytes) / STEP_BYTES * STEP_BYTES;
    long chargedBytes = reservation.isEmpty() ? countedBytes : 0;
    if (bytes <= MAX_CHARGED_BYTES || !mayRefuse) {
      reservation.ifPresent(Reservation::close);
      reservation = Optional.empty();
      budget.charge(MemoryUse.BUFFERS, bytes - chargedBytes);
      countedBytes = bytes;
    } else if (bytes != countedBytes) {
      budget.charge(MemoryUse.BUFFERS, -chargedBytes);
      countedBytes -= chargedBytes;
      reserve(bytes);
    }
  }

  private void reserve(long bytes) {
    // A reservation of nothing is granted at once.
    Reservation held =
        reservation.orElseGet(
            () ->
                budget
                    .reserve(MemoryUse.BUFFERS, "connections of " + owner, 0)
                    .toCompletableFuture()
                    .join());
    reservation = Optional.of(held);
    try {
      if (bytes < countedBytes) {
        held.shrink(countedBytes - bytes);
      } else {
        held.grow(bytes - countedBytes);
      }
      countedBytes = bytes;
    } catch (Refusal noRoom) {
      isRefused = true;
    }
  }
}
