package dev.staffetta.nemesis.model;

import dev.staffetta.nemesis.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;

/** What must hold after each step of a history. */
enum Invariant {
  ACCEPTED_MAIL_IS_ACCOUNTED_FOR,
  REVOKED_STAYS_REVOKED,
  NO_INDIRECT_ACCESS,
  TENANTS_ARE_INDEPENDENT,
  STRENGTH_HOLDS,
  BLOCKED_STAYS_BLOCKED,
  LIMITS_HOLD,
  PREVIEW_EQUALS_RUN,
  SUCCESS_IS_TRUE;

  /** A history has broken an invariant. Two failures with the same message count as one fault. */
  static final class Broken extends RuntimeException {
    final String detail;

    Broken(String fault, String detail) {
      super(fault);
      this.detail = detail;
    }
  }

  /**
   * Ends the history unless the condition holds.
   *
   * @param fault names no address, so that it is the same in every history
   */
  void require(boolean holds, String fault, Object detail) {
    if (!holds) {
      throw new Broken(
          name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + fault, detail.toString());
    }
  }

  /** As {@link #require}, for what happens in the background. */
  void requireSoon(Await.Condition holds, String fault, Object detail) {
    try {
      require(Await.within(Site.TIMEOUT, holds), fault, detail);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
