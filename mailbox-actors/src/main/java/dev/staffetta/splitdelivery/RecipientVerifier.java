package dev.staffetta.splitdelivery;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.SettingType;
import dev.staffetta.ports.DeliveryService.RecipientStatus;
import dev.staffetta.relay.route.Route;
import dev.staffetta.relay.route.RouteResolver;
import dev.staffetta.relay.route.TlsRequirement;
import dev.staffetta.smtp.client.HopSecurity;
import dev.staffetta.smtp.client.MailTransport;
import dev.staffetta.smtp.client.NextHop;
import dev.staffetta.smtp.client.OutboundMessage;
import dev.staffetta.smtp.client.RecipientOutcome;
import dev.staffetta.smtp.client.RemoteReply;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks an old server whether it accepts a recipient, by MAIL and RCPT without a message. An unknown
 * address can then be rejected during the session, instead of being bounced to a sender that may be
 * forged. Thread-safe.
 */
final class RecipientVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(RecipientVerifier.class);

  private static final int MAX_CACHED = 50_000;
  private static final int MAX_PROBES = 500;

  /** So that one slow server does not keep the addresses of other domains from being verified. */
  private static final int MAX_PROBES_PER_SERVER = 50;

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration REJECTED_FOR = Duration.ofMinutes(1);
  private static final Duration ACCEPTED_FOR = Duration.ofHours(1);

  /** How long an acceptance still counts while the server gives no answer. */
  private static final Duration ACCEPTED_IN_OUTAGE_FOR = Duration.ofDays(7);

  /** The replies that mean an unknown user (RFC 5321 4.2.3). */
  private static final Set<Integer> UNKNOWN_USER = Set.of(550, 551, 553);

  private record Key(SettingType.Host server, String address) {}

  private final RouteResolver routes;
  private final MailTransport transport;
  private final LongSupplier nanoTime;

  // By the time of the answer. Kept apart, so that guessed addresses do not push out the real ones.
  private final Cache<Key, Long> accepted =
      CacheBuilder.newBuilder().maximumSize(MAX_CACHED).build();
  private final Cache<Key, Long> rejected =
      CacheBuilder.newBuilder().maximumSize(MAX_CACHED).build();

  /** A probe that the old server passes back to us waits here for itself, and does not multiply. */
  private final Map<Key, CompletableFuture<RecipientStatus>> running = new ConcurrentHashMap<>();

  RecipientVerifier(RouteResolver routes, MailTransport transport, LongSupplier nanoTime) {
    this.routes = routes;
    this.transport = transport;
    this.nanoTime = nanoTime;
  }

  /** LOCAL, UNKNOWN or UNVERIFIED; never fails. */
  CompletionStage<RecipientStatus> verify(SettingType.Host server, MailAddress address) {
    Key key = new Key(server, address.toString().toLowerCase(Locale.ROOT));
    if (isWithin(rejected, key, REJECTED_FOR)) {
      return CompletableFuture.completedStage(RecipientStatus.UNKNOWN);
    }
    if (isWithin(accepted, key, ACCEPTED_FOR)) {
      return CompletableFuture.completedStage(RecipientStatus.LOCAL);
    }
    return probeOnce(key, address)
        .thenApply(
            status ->
                status == RecipientStatus.UNVERIFIED
                        && isWithin(accepted, key, ACCEPTED_IN_OUTAGE_FOR)
                    ? RecipientStatus.LOCAL
                    : status);
  }

  private boolean isWithin(Cache<Key, Long> answers, Key key, Duration age) {
    Long time = answers.getIfPresent(key);
    return time != null && nanoTime.getAsLong() - time < age.toNanos();
  }

  private CompletionStage<RecipientStatus> probeOnce(Key key, MailAddress address) {
    if (!running.containsKey(key) && !hasRoomForProbe(key.server())) {
      return CompletableFuture.completedStage(RecipientStatus.UNVERIFIED);
    }
    CompletableFuture<RecipientStatus> own = new CompletableFuture<>();
    CompletableFuture<RecipientStatus> earlier = running.putIfAbsent(key, own);
    if (earlier != null) {
      return earlier;
    }
    var unused =
        routes
            .find(address.domain().toLowerCase(Locale.ROOT), TlsRequirement.AS_PUBLISHED)
            .thenCompose(this::connect)
            .thenCompose(
                channel -> {
                  var unusedClose = own.whenComplete((status, failure) -> channel.close());
                  return channel.send(OutboundMessage.probe(address));
                })
            .thenApply(outcomes -> statusOf(key, outcomes.get(0)))
            .toCompletableFuture()
            .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(failure -> unverified(key, Throwables.getRootCause(failure).toString()))
            .thenAccept(
                status -> {
                  running.remove(key);
                  own.complete(status);
                });
    return own;
  }

  private boolean hasRoomForProbe(SettingType.Host server) {
    return running.size() < MAX_PROBES
        && running.keySet().stream().filter(key -> key.server().equals(server)).count()
            < MAX_PROBES_PER_SERVER;
  }

  /** As for a delivery, each address is tried, and opportunistic TLS may be left out. */
  private CompletionStage<MailTransport.Channel> connect(Route route) {
    if (route instanceof Route.None none) {
      return CompletableFuture.failedStage(new IOException(none.reply().toString()));
    }
    CompletionStage<MailTransport.Channel> channel =
        CompletableFuture.failedStage(new IOException("no address"));
    for (NextHop hop : ((Route.Hops) route).hops()) {
      channel = channel.exceptionallyCompose(failure -> transport.open(hop));
      if (hop.security().equals(HopSecurity.OPPORTUNISTIC) && hop.login().isEmpty()) {
        channel = channel.exceptionallyCompose(failure -> transport.open(hop.inPlainText()));
      }
    }
    return channel;
  }

  /** A rejection by policy (5.7.x) is about this server or the probe, and must not lose mail. */
  private RecipientStatus statusOf(Key key, RecipientOutcome outcome) {
    if (outcome.result() == RecipientOutcome.Result.DELIVERED) {
      accepted.put(key, nanoTime.getAsLong());
      return RecipientStatus.LOCAL;
    }
    RemoteReply reply = outcome.reply();
    boolean isUnknown =
        outcome.scope() == RecipientOutcome.Scope.RECIPIENT
            && outcome.result() == RecipientOutcome.Result.PERMANENT
            && (reply.code() == 0 || UNKNOWN_USER.contains(reply.code()))
            && !reply.status().startsWith("5.7");
    if (!isUnknown) {
      return unverified(key, reply.toString());
    }
    accepted.invalidate(key);
    rejected.put(key, nanoTime.getAsLong());
    return RecipientStatus.UNKNOWN;
  }

  private static RecipientStatus unverified(Key key, String reason) {
    LOG.warn("split delivery: cannot verify <{}> with {}: {}", key.address(), key.server(), reason);
    return RecipientStatus.UNVERIFIED;
  }
}
