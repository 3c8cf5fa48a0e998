package dev.staffetta.imap.acl;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.Sharing;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Follows a user's rights on the shared mailbox that a connection has selected, so that a session
 * that is idle or in the middle of a long response loses access too. Thread-safe.
 */
public final class SelectionGuard {
  /** After a failure to read the rights. */
  private static final long RETRY_DELAY_MILLIS = 500;

  private final Sharing sharing;

  /** Counts the readings of rights; only the latest counts. Guarded by this object's lock. */
  private long generation;

  /** Guarded by this object's lock. */
  private Watch watch = Watch.NONE;

  private volatile boolean isRevoked;

  public SelectionGuard(Sharing sharing) {
    this.sharing = sharing;
  }

  /** One selection; equal to itself only. */
  private static final class Watch {
    static final Watch NONE = new Watch();

    private volatile Runnable unsubscribe = () -> {};

    /** Guarded by the lock of the {@link SelectionGuard}. */
    private Optional<Rights> reported = Optional.empty();
  }

  /**
   * Follows a mailbox in place of the one before. Called on the session's thread.
   *
   * @param listener given the rights now and after each change, from any thread
   */
  public void watch(AccountId user, MailboxId mailbox, Consumer<Rights> listener) {
    Watch started = new Watch();
    replace(started);
    Runnable check = () -> check(started, user, mailbox, listener);
    started.unsubscribe = sharing.subscribe(user, check);
    // The grant may have changed since the session looked it up.
    check.run();
  }

  /** No shared mailbox is selected any more. Called on the session's thread. */
  public void stop() {
    replace(Watch.NONE);
  }

  /** Whether the user has lost the right to read the selected mailbox. */
  public boolean isRevoked() {
    return isRevoked;
  }

  private void replace(Watch next) {
    Watch before;
    synchronized (this) {
      before = watch;
      watch = next;
      generation++;
      isRevoked = false;
    }
    before.unsubscribe.run();
  }

  private void check(Watch asker, AccountId user, MailboxId mailbox, Consumer<Rights> listener) {
    long reading;
    synchronized (this) {
      if (asker != watch) {
        return;
      }
      reading = ++generation;
    }
    sharing
        .access(user, mailbox.account())
        .whenComplete(
            (access, failure) -> {
              if (failure == null) {
                report(reading, access.rightsOn(mailbox), listener);
              } else {
                CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> retry(reading, () -> check(asker, user, mailbox, listener)));
              }
            });
  }

  private void retry(long failed, Runnable check) {
    synchronized (this) {
      if (failed != generation) {
        return;
      }
    }
    check.run();
  }

  private synchronized void report(long reading, Rights rights, Consumer<Rights> listener) {
    if (reading == generation && !watch.reported.equals(Optional.of(rights))) {
      watch.reported = Optional.of(rights);
      isRevoked |= !rights.has(Rights.READ);
      listener.accept(rights);
    }
  }
}
