package dev.staffetta.store.snapshot;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reserves disk space for one replica's incoming transfer, and stops one that does not fit. */
final class TransferSpaceGuard {
  private static final Logger log = LoggerFactory.getLogger(TransferSpaceGuard.class);

  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /** The rest of the transfer does not fit on the disk. */
  static final class InsufficientSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    InsufficientSpaceException(String message) {
      super(message);
    }
  }

  private final String partitionName;
  private final DiskSpaceReservations reservations;

  /** Guarded by this. */
  private Optional<Long> loggedAtNanos = Optional.empty();

  TransferSpaceGuard(String partitionName, DiskSpaceReservations reservations) {
    this.partitionName = partitionName;
    this.reservations = reservations;
  }

  /** Reserves the space at a transfer's first chunk; later, checks that the disk has not filled. */
  void require(long remainingBytes, boolean isFirst) throws InsufficientSpaceException {
    Optional<String> refusal = Optional.empty();
    if (isFirst) {
      refusal = reservations.tryReserve(this, remainingBytes);
    } else if (reservations.isLowOnSpace()) {
      refusal = Optional.of("the disk is nearly full");
    }
    if (refusal.isPresent()) {
      throw new InsufficientSpaceException(refusal.get());
    }
    reservations.updateRemaining(this, remainingBytes);
  }

  void release() {
    reservations.release(this);
  }

  /** Logs at most once a minute, since the transfer is retried until there is space. */
  synchronized void logRefusal(RaftPeer source, InsufficientSpaceException cause) {
    long now = System.nanoTime();
    if (loggedAtNanos.filter(at -> now - at < LOG_INTERVAL.toNanos()).isEmpty()) {
      loggedAtNanos = Optional.of(now);
      log.warn("{}: not fetched from {}: {}", partitionName, source, cause.getMessage());
    }
  }
}
