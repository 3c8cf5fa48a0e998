package dev.staffetta.store.deleted;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** When something was deleted, and until when it can be restored; both to the millisecond. */
public record Retention(Instant deletedAt, Instant expiresAt) {
  public Retention {
    deletedAt = deletedAt.truncatedTo(ChronoUnit.MILLIS);
    expiresAt = expiresAt.truncatedTo(ChronoUnit.MILLIS);
  }

  /** Creates a retention from times in milliseconds since the epoch. */
  public static Retention ofMillis(long deletedAt, long expiresAt) {
    return new Retention(Instant.ofEpochMilli(deletedAt), Instant.ofEpochMilli(expiresAt));
  }

  public boolean hasExpired(Instant now) {
    return !expiresAt.isAfter(now);
  }
}
