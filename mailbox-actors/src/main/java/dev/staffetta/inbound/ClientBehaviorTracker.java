package dev.staffetta.inbound;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.net.InetAddresses;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.InboundChecker.Arrival;
import dev.staffetta.ports.InboundChecker.Offence;
import dev.staffetta.ports.InboundChecker.Rejection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks the recent behavior of SMTP clients on all nodes. A client that has no reverse DNS name,
 * talks before the greeting or tries many unknown recipients is tarpitted, which costs a legitimate
 * server little and a spammer time. Its mail may also be greylisted once. It is never rejected for
 * this. Thread-safe.
 */
final class ClientBehaviorTracker {
  /** A server of good repute mistypes, too. */
  static final int TOLERATED_OFFENCES = 5;

  private static final int MAX_OFFENCES = 100;
  private static final Duration DELAY_PER_OFFENCE = Duration.ofSeconds(1);
  private static final Duration NO_REVERSE_DNS_DELAY = Duration.ofSeconds(2);
  private static final Duration OFFENCE_TTL = Duration.ofHours(1);
  private static final int MAX_CLIENTS = 100_000;

  /** DNS is not waited for longer: most clients have a name. */
  private static final Duration DNS_TIMEOUT = Duration.ofSeconds(2);

  private final DnsResolver names;
  private final Duration longest;
  private final Consumer<InetAddress> others;
  private final GreylistLookup newcomers;

  /** Offences by client. */
  private final Cache<InetAddress, Integer> offences =
      CacheBuilder.newBuilder().expireAfterWrite(OFFENCE_TTL).maximumSize(MAX_CLIENTS).build();

  /** Clients that talked before they were greeted: their mail comes to the same node. */
  private final Cache<InetAddress, Boolean> hasty =
      CacheBuilder.newBuilder().expireAfterWrite(OFFENCE_TTL).maximumSize(MAX_CLIENTS).build();

  /** Knows which mail has been here. */
  @FunctionalInterface
  interface GreylistLookup {
    /** No mail is new, and so none is deferred. */
    GreylistLookup NONE = (network, sender, recipients) -> CompletableFuture.completedStage(false);

    /** Whether a mail is here for the first time. Comes soon, and never fails. */
    CompletionStage<Boolean> isNew(
        String network, Optional<MailAddress> sender, List<MailAddress> recipients);
  }

  /** One that defers no mail. */
  ClientBehaviorTracker(DnsResolver names, Duration longest, Consumer<InetAddress> others) {
    this(names, longest, others, GreylistLookup.NONE);
  }

  /**
   * @param longest that anybody is let wait
   * @param others nodes, which are told of each offence that counts
   * @param newcomers whose mail has to come again
   */
  ClientBehaviorTracker(
      DnsResolver names, Duration longest, Consumer<InetAddress> others, GreylistLookup newcomers) {
    this.names = names;
    this.longest = longest;
    this.others = others;
    this.newcomers = newcomers;
  }

  /** How long a client waits for its greeting. */
  CompletionStage<Duration> greetingDelay(InetAddress client) {
    // This machine itself has no name that others would know.
    if (longest.isZero() || client.isLoopbackAddress()) {
      return CompletableFuture.completedStage(Duration.ZERO);
    }
    return isNameless(client)
        .thenApply(
            isNameless ->
                shortened(pause(client).plus(isNameless ? NO_REVERSE_DNS_DELAY : Duration.ZERO)));
  }

  private CompletionStage<Boolean> isNameless(InetAddress client) {
    return names
        .ptrNames(client)
        .thenApply(answer -> answer instanceof DnsResolver.Answer.NoRecords<?>)
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(false, DNS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> false);
  }

  /** Why a client has to come again with a mail; empty: it has not. Comes soon, and never fails. */
  CompletionStage<Optional<Rejection>> deferral(Arrival arrival, List<MailAddress> recipients) {
    InetAddress client = arrival.client();
    if (newcomers == GreylistLookup.NONE || client.isLoopbackAddress()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return misconduct(client)
        .thenCompose(
            offence ->
                offence.isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : newcomers
                        .isNew(neighbourhood(client), arrival.sender(), recipients)
                        .thenApply(
                            isNew ->
                                isNew
                                    ? offence.map(ClientBehaviorTracker::comeAgain)
                                    : Optional.empty()));
  }

  private static Rejection comeAgain(String offence) {
    return new Rejection("4.7.1", "greylisted, try again in a few minutes: " + offence);
  }

  /** What a client does that others do not, in words. */
  private CompletionStage<Optional<String>> misconduct(InetAddress client) {
    if (hasty.getIfPresent(network(client)) != null) {
      return CompletableFuture.completedStage(
          Optional.of("your server sent data before the greeting"));
    } else if (!pause(client).isZero()) {
      return CompletableFuture.completedStage(
          Optional.of("your server tries many recipients that do not exist"));
    }
    return isNameless(client)
        .thenApply(
            isNameless ->
                isNameless
                    ? Optional.of("your server's address has no reverse DNS name")
                    : Optional.empty());
  }

  /** Counts an offence; how long the client waits for it. */
  Duration recordOffence(InetAddress client, Offence offence) {
    if (offence == Offence.TALKS_BEFORE_GREETING) {
      hasty.put(network(client), true);
    }
    return recordOffence(client);
  }

  /** Counts an offence; how long the client waits for it. */
  Duration recordOffence(InetAddress client) {
    boolean isOfNoInterest = longest.isZero() && newcomers == GreylistLookup.NONE;
    if (isOfNoInterest || client.isLoopbackAddress()) {
      return Duration.ZERO;
    }
    if (count(client) < MAX_OFFENCES) {
      others.accept(client);
    }
    return shortened(pause(client));
  }

  /** An offence here or on another node; how many there were. */
  int count(InetAddress client) {
    return offences.asMap().merge(network(client), 1, Integer::sum);
  }

  private Duration pause(InetAddress client) {
    Integer counted = offences.getIfPresent(network(client));
    return counted == null || counted <= TOLERATED_OFFENCES
        ? Duration.ZERO
        : DELAY_PER_OFFENCE.multipliedBy(counted - TOLERATED_OFFENCES);
  }

  private Duration shortened(Duration time) {
    return time.compareTo(longest) < 0 ? time : longest;
  }

  /** Large senders have many addresses side by side, and come back from another. */
  private static String neighbourhood(InetAddress client) {
    String address = InetAddresses.toAddrString(network(client));
    return client instanceof Inet6Address
        ? address
        : address.substring(0, address.lastIndexOf('.'));
  }

  /** Who has one address of IPv6 has 2^64 of them. */
  private static InetAddress network(InetAddress client) {
    if (!(client instanceof Inet6Address)) {
      return client;
    }
    byte[] address = client.getAddress();
    Arrays.fill(address, 8, 16, (byte) 0);
    try {
      return InetAddress.getByAddress(address);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("invalid 16-octet address", e);
    }
  }
}
