package dev.staffetta.web;

import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.server.DataTypeStates;
import dev.staffetta.jmap.server.PushStates;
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
   * Subscribes to an account's changes.
   *
   * @param listener receives the current states soon, and again after each change; is called on any
   *     thread and must not block
   * @return cancels the subscription
   */
  Runnable listen(AccountId account, Consumer<DataTypeStates> listener) {
    Feed feed =
        feeds.compute(
            account,
            (key, before) -> {
              Feed existing = before == null ? new Feed(account) : before;
              existing.listeners.add(listener);
              return existing;
            });
    feed.last().ifPresent(listener);
    return () ->
        feeds.computeIfPresent(
            account,
            (key, existing) -> {
              existing.listeners.remove(listener);
              if (!existing.listeners.isEmpty()) {
                return existing;
              }
              existing.close();
              return null;
            });
  }

  /** As {@link #listen}, for a user's own account and those that are shared with them. */
  Runnable listenAsUser(AccountId user, Consumer<PushStates> listener) {
    return UserChangeFeed.start(this, ports, user, listener);
  }

  /** The subscription to one account, kept while it has listeners. */
  private final class Feed {
    private final AccountId account;
    private final Set<Consumer<DataTypeStates>> listeners = ConcurrentHashMap.newKeySet();
    private final Runnable unsubscribe;

    /** The states last sent to the listeners; guarded by this object's lock. */
    private Optional<DataTypeStates> lastPublished = Optional.empty();

    /**
     * The latest mail states that are not published yet; guarded by this object's lock, as are the
     * flags.
     */
    private Optional<EmailIndex.AccountStates> pendingMailStates = Optional.empty();

    /** The latest mail states received; guarded by this object's lock. */
    private Optional<EmailIndex.AccountStates> latestMailStates = Optional.empty();

    private boolean isRefreshing;
    private boolean isClosed;

    /** Whether non-mail data may have changed since the states were last published. */
    private boolean hasAccountDataChanged;

    Feed(AccountId account) {
      this.account = account;
      Runnable unsubscribeMails = ports.mails().subscribe(account, this::onMailChanged);
      Runnable unsubscribeAccountData =
          ports.accountData().subscribe(account, this::onAccountDataChanged);
      this.unsubscribe =
          () -> {
            unsubscribeAccountData.run();
            unsubscribeMails.run();
          };
    }

    synchronized Optional<DataTypeStates> last() {
      return lastPublished;
    }

    /**
     * Records new mail states. Refreshes run one at a time, so older states never arrive after
     * newer ones.
     */
    private void onMailChanged(EmailIndex.AccountStates mails) {
      synchronized (this) {
        latestMailStates = Optional.of(mails);
      }
      requestRefresh();
    }

    /**
     * Handles a change to the account's data, which holds the state of submissions and identities.
     */
    private void onAccountDataChanged() {
      synchronized (this) {
        hasAccountDataChanged = true;
      }
      requestRefresh();
    }

    private void requestRefresh() {
      synchronized (this) {
        pendingMailStates = latestMailStates;
        if (isRefreshing || pendingMailStates.isEmpty()) {
          return;
        }
        isRefreshing = true;
      }
      refresh();
    }

    private void refresh() {
      EmailIndex.AccountStates mails;
      DataTypeStates before;
      synchronized (this) {
        if (pendingMailStates.isEmpty() || isClosed) {
          isRefreshing = false;
          return;
        }
        mails = pendingMailStates.get();
        pendingMailStates = Optional.empty();
        before =
            hasAccountDataChanged
                ? DataTypeStates.UNKNOWN
                : lastPublished.orElse(DataTypeStates.UNKNOWN);
        hasAccountDataChanged = false;
      }
      before
          .afterMail(account, mails, ports)
          .whenComplete(
              (states, failure) -> {
                if (failure == null) {
                  publish(states);
                  refresh();
                } else {
                  LOG.debug("{}: cannot read all change states: {}", account, failure.toString());
                  retryRefresh(mails);
                }
              });
    }

    /**
     * Retries a failed refresh, for example while the partition moves. Otherwise the change would
     * be published only with the next one.
     */
    private void retryRefresh(EmailIndex.AccountStates mails) {
      synchronized (this) {
        pendingMailStates = pendingMailStates.or(() -> Optional.of(mails));
        hasAccountDataChanged = true;
      }
      DELAYED_EXECUTOR.execute(this::refresh);
    }

    private void close() {
      synchronized (this) {
        isClosed = true;
      }
      unsubscribe.run();
    }

    private void publish(DataTypeStates states) {
      synchronized (this) {
        if (lastPublished.equals(Optional.of(states))) {
          return;
        }
        lastPublished = Optional.of(states);
      }
      listeners.forEach(listener -> listener.accept(states));
    }
  }
}
