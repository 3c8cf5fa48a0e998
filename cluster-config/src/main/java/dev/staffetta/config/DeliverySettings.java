package dev.staffetta.config;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Delivery settings: the section {@code staffetta.delivery}. {@code reference.conf} explains each
 * setting and its default.
 *
 * @param postmaster account for mail to postmaster where a domain has none; empty: see there
 * @param attempt how long to wait for one answer of an entity
 * @param deadline for all attempts of one request
 * @param pause between two attempts
 * @param parallel mailboxes that one message is placed in at a time
 * @param finishing how long the rest is tried when some recipients have a message
 * @param forwardingKey by which senders of forwarded mail are rewritten; empty: they are not
 * @param maxReturnedBytes of a message that comes back whole with its report
 */
public record DeliverySettings(
    String postmaster,
    Duration attempt,
    Duration deadline,
    Duration pause,
    int parallel,
    Duration finishing,
    String forwardingKey,
    int maxReturnedBytes,
    Spool spool,
    Sieve sieve,
    Trace trace) {

  private static final int MIN_KEY_LENGTH = 16;

  public DeliverySettings {
    if (!postmaster.isEmpty() && !postmaster.matches("[^@\\s]+@[^@\\s]+")) {
      throw new IllegalArgumentException(
          "must be an address such as postmaster@example.com, not '" + postmaster + "'");
    }
    if (attempt.toMillis() < 1 || pause.toMillis() < 1 || deadline.compareTo(attempt) < 0) {
      throw new IllegalArgumentException(
          "must be at least 1ms, and deadline must be at least attempt-timeout");
    }
    if (!forwardingKey.isEmpty() && forwardingKey.length() < MIN_KEY_LENGTH) {
      throw new IllegalArgumentException(
          "must have at least "
              + MIN_KEY_LENGTH
              + " characters or be empty, not "
              + forwardingKey.length());
    }
    if (maxReturnedBytes < 0) {
      throw new IllegalArgumentException("must be at least 0, not " + maxReturnedBytes);
    }
    if (parallel < 1) {
      throw new IllegalArgumentException("must be at least 1, not " + parallel);
    }
  }

  /**
   * Section {@code spool}.
   *
   * @param memoryBytes of a message up to which it waits in memory
   * @param budgetBytes of memory for all messages that wait
   */
  public record Spool(int memoryBytes, long budgetBytes) {}

  /**
   * Section {@code sieve}: the operator's scripts.
   *
   * @param before run before the account's script, in order
   * @param after run after it
   * @param globalDirectory holds the scripts for {@code include :global}
   */
  public record Sieve(List<Path> before, List<Path> after, Optional<Path> globalDirectory) {
    public Sieve {
      before = List.copyOf(before);
      after = List.copyOf(after);
    }

    private static Sieve from(Config section) {
      return new Sieve(
          section.getStringList("before").stream().map(Path::of).toList(),
          section.getStringList("after").stream().map(Path::of).toList(),
          Optional.of(section.getString("global-directory"))
              .filter(name -> !name.isBlank())
              .map(Path::of));
    }
  }

  /**
   * Section {@code trace}: what each node keeps for {@code staffetta trace}.
   *
   * @param days 0: nothing is kept
   */
  public record Trace(int days, long maxDeliveryBytes, long maxRefusalBytes) {
    private static final long MIN_BYTES = 64 * 1024;
    private static final int MAX_DAYS = 3650;

    public Trace {
      if (days < 0 || days > MAX_DAYS) {
        throw new IllegalArgumentException("must be from 0 to " + MAX_DAYS + ", not " + days);
      }
      if (Math.min(maxDeliveryBytes, maxRefusalBytes) < MIN_BYTES) {
        throw new IllegalArgumentException(
            "must be at least 64 KiB, not " + Math.min(maxDeliveryBytes, maxRefusalBytes));
      }
    }

    private static Trace from(Config section) {
      return new Trace(
          section.getInt("days"),
          section.getBytes("max-deliveries-size"),
          section.getBytes("max-refusals-size"));
    }
  }

  /** Reads the section. */
  public static DeliverySettings from(Config section) {
    Config spool = section.getConfig("spool");
    return new DeliverySettings(
        section.getString("postmaster"),
        section.getDuration("attempt-timeout"),
        section.getDuration("deadline"),
        section.getDuration("retry-delay"),
        section.getInt("parallel"),
        section.getDuration("partial-delivery-timeout"),
        section.getString("forwarding-key"),
        Math.toIntExact(section.getBytes("max-returned-size")),
        new Spool(Math.toIntExact(spool.getBytes("memory-bytes")), spool.getBytes("budget-bytes")),
        Sieve.from(section.getConfig("sieve")),
        Trace.from(section.getConfig("trace")));
  }
}
