package dev.staffetta.web;

import dev.staffetta.jmap.DataTypeStates;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.PushStates;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.EmailIndex;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes account changes to the push clients on this node. Each account is subscribed to once,
 * however many clients listen.
 */
public final class AccountChangeFeeds {
  private static final Logger LOG = LoggerFactory.getLogger(AccountChangeFeeds.class);

  private static final Executor DELAYED_EXECUTOR =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final JmapPorts ports;
  private final Map<AccountId, Feed> feeds = new ConcurrentHashMap<>();

  AccountChangeFeeds(JmapPorts ports) {
    this.ports = ports;
  }

  /**
   * Listens to an account.
   *
   * @param listener is told the states soon, and again when they have changed; on any thread, must
   *     not block
   * @return ends it
   */
  Runnable listen(AccountId account, Consumer<DataTypeStates> listener) {
    Feed feed =
        feeds.compute(
            account,
            (key, before) -> {
              Feed there = before == null ? new Feed(account) : before;
              there.listeners.add(listener);
              return there;
            });
    feed.last().ifPresent(listener);
    return () ->
        feeds.computeIfPresent(
            account,
            (key, there) -> {
              there.listeners.remove(listener);
              if (!there.listeners.isEmpty()) {
                return there;
              }
              there.end();
              return null;
            });
  }

  /** As {@link #listen}, for a user's own account and those that are shared with them. */
  Runnable listenAsUser(AccountId user, Consumer<PushStates> listener) {
    return UserChangeFeed.start(this, ports, user, listener);
  }

  /** One account, as long as anybody listens to it. */
  private final class Feed {
    private final AccountId account;
    private final Set<Consumer<DataTypeStates>> listeners = ConcurrentHashMap.newKeySet();
    private final Runnable stopFollowing;

    /** What was told last; guarded by this object's lock. */
    private Optional<DataTypeStates> last = Optional.empty();

    /** The newest of mail that were not told yet; guarded by the same lock, as are the flags. */
    private Optional<EmailIndex.AccountStates> next = Optional.empty();

    /** The newest of mail that there were; guarded by the same lock. */
    private Optional<EmailIndex.AccountStates> newest = Optional.empty();

    private boolean isAsking;
    private boolean isOver;

    /** Whether something but mail may be otherwise than it was told last. */
    private boolean isNoted;

    Feed(AccountId account) {
      this.account = account;
      Runnable noMails = ports.mails().subscribe(account, this::changed);
      Runnable noNotes = ports.accountData().subscribe(account, this::noted);
      this.stopFollowing =
          () -> {
            noNotes.run();
            noMails.run();
          };
    }

    synchronized Optional<DataTypeStates> last() {
      return last;
    }

    /** One after the other, so that nobody hears of older states last. */
    private void changed(EmailIndex.AccountStates mails) {
      synchronized (this) {
        newest = Optional.of(mails);
      }
      askSoon();
    }

    /** What is sent, and by whom, is no mail of the mailboxes: its state is in notes. */
    private void noted() {
      synchronized (this) {
        isNoted = true;
      }
      askSoon();
    }

    private void askSoon() {
      synchronized (this) {
        next = newest;
        if (isAsking || next.isEmpty()) {
          return;
        }
        isAsking = true;
      }
      ask();
    }

    private void ask() {
      EmailIndex.AccountStates mails;
      DataTypeStates before;
      synchronized (this) {
        if (next.isEmpty() || isOver) {
          isAsking = false;
          return;
        }
        mails = next.get();
        next = Optional.empty();
        before = isNoted ? DataTypeStates.UNKNOWN : last.orElse(DataTypeStates.UNKNOWN);
        isNoted = false;
      }
      before
          .afterMail(account, mails, ports)
          .whenComplete(
              (states, failure) -> {
                if (failure == null) {
                  tell(states);
                  ask();
                } else {
                  LOG.debug("{}: cannot read all change states: {}", account, failure.toString());
                  askAgain(mails);
                }
              });
    }

    /**
     * As while its partition moves: without it, the change would be told with the next one only.
     */
    private void askAgain(EmailIndex.AccountStates mails) {
      synchronized (this) {
        next = next.or(() -> Optional.of(mails));
        isNoted = true;
      }
      DELAYED_EXECUTOR.execute(this::ask);
    }

    private void end() {
      synchronized (this) {
        isOver = true;
      }
      stopFollowing.run();
    }

    private void tell(DataTypeStates states) {
      synchronized (this) {
        if (last.equals(Optional.of(states))) {
          return;
        }
        last = Optional.of(states);
      }
      listeners.forEach(listener -> listener.accept(states));
    }
  }
}
