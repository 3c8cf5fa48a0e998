package dev.staffetta.account.auth;

import com.google.common.cache.CacheBuilder;
import dev.staffetta.config.AccountSettings.Throttle;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Delays login attempts from IP addresses with recent failures. This machine's own address is
 * exempt: it is used by a webmail or proxy, whose users must not be penalized for each other's
 * failures. Thread-safe.
 */
final class LoginThrottle {
  private static final byte[] LOCALHOST = {127, 0, 0, 1};

  /** Who has failed goes behind others for so long. */
  private static final Duration FAILURE_TTL = Duration.ofHours(1);

  /** A customer of IPv6 has many networks (RFC 6177): all of them together may fail so often. */
  private static final int IPV6_SITE_FACTOR = 4;

  private final Throttle settings;
  private final LongSupplier nanoTime;

  /** Evicts the least recently seen address first; guarded by this. */
  private final Map<String, Failures> byClient;

  /** What is known of an address; guarded by the throttle. */
  private static final class Failures {
    private double count;
    private long since;
    private long last;
    private int waiting;
  }

  /**
   * Addresses that count together.
   *
   * @param share how many times what one client may
   */
  private record Range(String prefix, int share) {
    private static Range of(InetAddress client, int bytes, int share) {
      return new Range(HexFormat.of().formatHex(client.getAddress(), 0, bytes), share);
    }
  }

  LoginThrottle(Throttle settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.byClient =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(settings.addresses())
            .<String, Failures>build()
            .asMap();
  }

  /**
   * How long an attempt from this address has to wait; call {@link #finishWait} when it has.
   *
   * @return empty: too many wait already
   */
  Optional<Duration> admit(InetAddress client) {
    return admit(client, false);
  }

  /**
   * The same.
   *
   * @param isSlowed whether it has to wait though its address has not failed
   */
  synchronized Optional<Duration> admit(InetAddress client, boolean isSlowed) {
    if (isShared(client)) {
      return Optional.of(isSlowed ? settings.delay() : Duration.ZERO);
    }
    boolean hasToWait = isSlowed;
    for (Range range : ranges(client)) {
      Failures failures = isSlowed ? remembered(range) : byClient.get(range.prefix());
      boolean isOver = failures != null && forget(failures) > range.share() * settings.failures();
      hasToWait |= isOver;
      if ((isOver || isSlowed) && failures.waiting >= range.share() * settings.waiting()) {
        return Optional.empty();
      }
    }
    if (hasToWait) {
      known(client).forEach(failures -> failures.waiting++);
    }
    return Optional.of(hasToWait ? settings.delay() : Duration.ZERO);
  }

  /** Whether it is this machine's own address, from which many people may come. */
  static boolean isShared(InetAddress client) {
    return client.isLoopbackAddress()
        && (client instanceof Inet6Address || Arrays.equals(client.getAddress(), LOCALHOST));
  }

  /** The addresses that count as one with this. */
  static String range(InetAddress client) {
    return ranges(client).get(0).prefix();
  }

  /** How often the address has failed of late; at least once, if it has within the hour. */
  synchronized int failures(InetAddress client) {
    long now = nanoTime.getAsLong();
    return known(client).stream()
        .filter(failures -> failures.count > 0 && now - failures.last < FAILURE_TTL.toNanos())
        .mapToInt(failures -> (int) Math.max(1, forget(failures)))
        .max()
        .orElse(0);
  }

  /** An attempt that had to wait has waited. */
  synchronized void finishWait(InetAddress client) {
    known(client).forEach(failures -> failures.waiting = Math.max(0, failures.waiting - 1));
  }

  /** An attempt failed. */
  synchronized void recordFailure(InetAddress client) {
    for (Range range : ranges(client)) {
      Failures failures = remembered(range);
      forget(failures);
      failures.count++;
      failures.last = failures.since;
    }
  }

  private Failures remembered(Range range) {
    return byClient.computeIfAbsent(range.prefix(), k -> new Failures());
  }

  private double forget(Failures failures) {
    long now = nanoTime.getAsLong();
    double forgotten = (now - failures.since) / (double) settings.forget().toNanos();
    failures.count = Math.max(0, failures.count - forgotten);
    failures.since = now;
    return failures.count;
  }

  private List<Failures> known(InetAddress client) {
    return ranges(client).stream()
        .map(range -> byClient.get(range.prefix()))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Who has one address of IPv6 has 2^64 of them, and some have 2^80. */
  private static List<Range> ranges(InetAddress client) {
    return client instanceof Inet6Address
        ? List.of(Range.of(client, 8, 1), Range.of(client, 6, IPV6_SITE_FACTOR))
        : List.of(Range.of(client, client.getAddress().length, 1));
  }
}
