package dev.staffetta.account;

import com.google.common.collect.Iterators;
import dev.staffetta.store.jobs.JobThread;
import dev.staffetta.account.AccountCommand.ChangePassword;
import dev.staffetta.account.AccountCommand.GetPasswordHash;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.account.password.PasswordVerifier;
import dev.staffetta.account.password.SaltedDigest;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A background job that wraps weak imported password hashes, making them as strong as the others
 * before their users log in.
 *
 * <p>The affected accounts are listed in their partition, atomically with the events that create
 * and replace the weak hash ({@link AccountChange.Created}, {@link AccountChange.Rewritten}), so a
 * crash or leader change loses none. Each node processes the partitions it leads, one account at a
 * time: only while no login is running or queued, not during an import, and throttled by {@link
 * BackgroundWorkThrottle}. When there is nothing to do, it periodically reads one key per
 * partition.
 *
 * <p>Runs on one thread of its own, which may block.
 */
public final class WeakHashUpgrader implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WeakHashUpgrader.class);

  /** More new ones than these between two looks: an import is under way. */
  private static final int IMPORT_THRESHOLD = 100;

  /** Accounts read at once. */
  private static final int BATCH_SIZE = 64;

  private static final Duration BUSY_BACKOFF = Duration.ofMillis(50);
  private static final long ANSWER_TIMEOUT_SECONDS = 60;

  private final Store store;
  private final EntitySharding shards;
  private final PasswordVerifier passwords;
  private final Duration interval;
  private final JobThread thread = new JobThread("password-rehashing");
  private final CountDownLatch closing = new CountDownLatch(1);
  private final BackgroundWorkThrottle pace;

  /** As far as known; written by the thread only. */
  private volatile long left;

  private WeakHashUpgrader(
      Store store, EntitySharding shards, PasswordVerifier passwords, Duration interval) {
    this.store = store;
    this.shards = shards;
    this.passwords = passwords;
    this.interval = interval;
    this.pace = BackgroundWorkThrottle.ofThisMachine(this::pause, interval);
    
  }

  /**
   * Starts to look for them.
   *
   * @param interval between two looks
   * @param meters are told how many are left
   */
  public static WeakHashUpgrader start(
      Store store,
      EntitySharding shards,
      PasswordVerifier passwords,
      Duration interval,
      MeterRegistry meters) {
    WeakHashUpgrader stronger = new WeakHashUpgrader(store, shards, passwords, interval);
    Gauge.builder("staffetta.passwords.weak.hashes", stronger, all -> all.left)
        .description("Imported password hashes not yet wrapped in Argon2id")
        .register(meters);
    Gauge.builder("staffetta.passwords.quick", stronger, all -> all.left)
        .description("Deprecated: use staffetta_passwords_weak_hashes")
        .register(meters);
    stronger.thread.every(interval, stronger::look);
    return stronger;
  }

  /** Stops; what is under way is done again. To be called before the store is closed. */
  @Override
  public void close() {
    closing.countDown();
    thread.close();
  }

  private void look() {
    try {
      long before = left;
      left = count();
      if (before == 0 && left > 0) {
        log.info("Upgrading the hashes of {} imported passwords in the background", left);
      }
      while (left > 0 && left <= before + IMPORT_THRESHOLD) {
        long wrapped = wrapForAWhile();
        before = left - wrapped;
        left = count();
        if (left == 0) {
          log.info("All imported password hashes have been upgraded");
        } else if (wrapped == 0) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      log.warn("Cannot upgrade imported password hashes, retrying later", e);
    }
  }

  private long count() {
    long found = 0;
    for (int partition : store.ledPartitions()) {
try (KeyValueScan scan = store.reader(partition).scan(KeyFamily.WEAK_PASSWORD.range())) { found += Iterators.size(scan); } }
return found;
  }

  /** Wraps for about as long as there is between two looks; returns how many. */
  private long wrapForAWhile() throws InterruptedException {
    long end = System.nanoTime() + interval.toNanos();
    long wrapped = 0;
    for (int partition : store.ledPartitions()) {
      KeyRange rest = KeyFamily.WEAK_PASSWORD.range();
      List<byte[]> some = some(partition, rest);
      while (!some.isEmpty()) {
        for (byte[] key : some) {
          if (System.nanoTime() - end > 0) {
            return wrapped;
          }
          if (wrap(key)) {
            wrapped++;
          }
        }
        rest = rest.after(some.get(some.size() - 1));
        some = some(partition, rest);
      }
    }
    return wrapped;
  }

  /** The first of them; none if another node leads. */
  private List<byte[]> some(int partition, KeyRange range) {
    return store.leads(partition) ? store.reader(partition).firstKeys(range, BATCH_SIZE) : List.of();
  }

  /** Wraps one account's; whether it did. */
  private boolean wrap(byte[] key) throws InterruptedException {
    String persistenceId = StoreKeys.ownerOf(key);
    String address = persistenceId.substring(persistenceId.indexOf('|') + 1);
    EntityRef<AccountCommand> account = shards.entity(Account.TYPE, address);
    try {
      String kept = answer(shards.ask(account, GetPasswordHash::new));
      Optional<SaltedDigest> quick =
          PasswordHash.parse(kept)
              .filter(SaltedDigest.class::isInstance)
              .map(SaltedDigest.class::cast);
      if (quick.isEmpty()) {
        // Its owner was quicker.
        return false;
      }
      while (passwords.isBusy()) {
        pause(BUSY_BACKOFF);
      }
      long began = System.nanoTime();
      PasswordHash better = answer(passwords.wrap(AccountId.ofKey(address), quick.get()));
      Duration took = Duration.ofNanos(System.nanoTime() - began);
      answer(
          shards.<AccountCommand, Done>ask(
              account,
              replyTo -> new ChangePassword(better.toString(), Optional.of(kept), replyTo)));
      pace.pauseAfter(took);
      return true;
    } catch (Refusal refusal) {
      log.debug("cannot upgrade the password hash of {} now", address, refusal);
      return false;
    }
  }

  private void pause(Duration time) throws InterruptedException {
    if (closing.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new InterruptedException("the node is stopping");
    }
  }

  private static <T> T answer(CompletionStage<T> stage) throws InterruptedException {
    try {
      return stage.toCompletableFuture().get(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw Refusal.of(e);
    } catch (TimeoutException e) {
      throw new Refusal(Refusal.Code.UNAVAILABLE, "no answer");
    }
  }
}
