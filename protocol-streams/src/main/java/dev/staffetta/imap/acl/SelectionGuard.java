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
 * that is idle or in the middle of a long response loses access too.
 */
public final class SelectionGuard {
  /** After a failure to read the rights. */
  private static final long RETRY_DELAY_MILLIS = 500;

  private final Sharing sharing;

  /** Replaced on the session's thread only. */
  private volatile Optional<Watch> watch = Optional.empty();

  public SelectionGuard(Sharing sharing) {
    this.sharing = sharing;
  }

  /**
   * Follows a mailbox in place of the one before. Called on the session's thread.
   *
   * @param folder with the rights that the session knows
   * @param listener given the rights after each change, from any thread
   */
  public void watch(AccountId user, FolderAccess folder, Consumer<Rights> listener) {
    stop();
    Watch started = new Watch(user, folder, listener);
    watch = Optional.of(started);
    started.unsubscribe = sharing.subscribe(user, started::check);
    // The grant may have changed since the session looked it up.
    started.check();
  }

  /** No shared mailbox is selected any more. Called on the session's thread. */
  public void stop() {
    watch.ifPresent(Watch::stop);
    watch = Optional.empty();
  }

  /** Whether the r right on the selected mailbox is lost, or cannot be verified. Thread-safe. */
  public boolean isReadingBlocked() {
    return watch.filter(current -> current.isBlocked).isPresent();
  }

  /** One selection. Its counters and rights are guarded by its lock. */
  private final class Watch {
    private final AccountId user;
    private final MailboxId mailbox;
    private final Consumer<Rights> listener;

    private Rights reported;

    /** Readings are numbered, so that a slow one cannot undo a later one. */
    private long lastStarted;

    private long lastFinished;

    private volatile Runnable unsubscribe = () -> {};
    private volatile boolean isStopped;
    private volatile boolean isBlocked;

    Watch(AccountId user, FolderAccess folder, Consumer<Rights> listener) {
      this.user = user;
      this.mailbox = folder.id();
      this.reported = folder.rights();
      this.listener = listener;
    }

    void stop() {
      isStopped = true;
      unsubscribe.run();
    }

    void check() {
      if (isStopped) {
        return;
      }
      long reading = nextReading();
      sharing
          .access(user, mailbox.account())
          .thenApply(access -> Optional.of(access.rightsOn(mailbox)))
          .exceptionally(failure -> Optional.empty())
          .thenAccept(rights -> finish(reading, rights));
    }

    private synchronized long nextReading() {
      return ++lastStarted;
    }

    private synchronized void finish(long reading, Optional<Rights> rights) {
      if (reading < lastFinished) {
        return;
      }
      lastFinished = reading;
      isBlocked = !rights.orElse(Rights.NONE).has(Rights.READ);
      if (rights.isEmpty()) {
        CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS)
            .execute(() -> retry(reading));
      } else if (!rights.get().equals(reported)) {
        reported = rights.get();
        listener.accept(reported);
      }
    }

    private void retry(long failed) {
      synchronized (this) {
        if (failed != lastStarted) {
          return;
        }
      }
      check();
    }
  }
}
