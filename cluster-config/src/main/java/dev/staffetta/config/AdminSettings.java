package dev.staffetta.config;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Administration over HTTP: the section {@code admin}.
 *
 * @param address to listen on
 * @param port 0: one that the system chooses
 * @param tokenFile holds the bearer token; made with a random one when it is missing
 * @param maxRequestSizeInBytes of any request
 * @param maxConnections open at a time
 * @param idleTimeout after which a silent connection is closed
 * @param metrics for monitoring
 * @param isOnHttps whether the web listener serves the console and the API too
 */
public record AdminSettings(
    String address,
    int port,
    Path tokenFile,
    long maxRequestSizeInBytes,
    int maxConnections,
    Duration idleTimeout,
    Metrics metrics,
    boolean isOnHttps,
    Audit audit) {

  /**
   * The bounds of the audit log: the section {@code admin.audit}.
   *
   * @param maxDailyChanges of one domain's administrators, on one node
   */
  public record Audit(Duration retention, int maxRecords, int maxDailyChanges) {
    public Audit {
      if (retention.toDays() < 1) {
        throw new IllegalArgumentException("retention must be at least 1d, not " + retention);
      }
      if (maxRecords < 1 || maxDailyChanges < 1) {
        throw new IllegalArgumentException("max-records and max-daily-changes must be at least 1");
      }
    }

    static Audit from(Config section) {
      return new Audit(
          section.getDuration("retention"),
          section.getInt("max-records"),
          section.getInt("max-daily-changes"));
    }
  }

  /**
   * What monitoring reads: the section {@code admin.metrics}.
   *
   * @param tokenFile holds the bearer token; made with a random one when it is missing
   * @param destinations of other servers that are told of by name
   */
  public record Metrics(Path tokenFile, int destinations) {
    public Metrics {
      if (destinations < 0 || destinations > 1000) {
        throw new IllegalArgumentException(
            "destinations must be from 0 to 1000, not " + destinations);
      }
    }

    static Metrics from(Config section) {
      return new Metrics(Path.of(section.getString("token-file")), section.getInt("destinations"));
    }
  }

  public AdminSettings {
    if (address.isBlank()) {
      throw new IllegalArgumentException("must be an address such as 127.0.0.1");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("must be a port from 0 to 65535, not " + port);
    }
    if (maxRequestSizeInBytes < 1024 || maxRequestSizeInBytes > 16 << 20) {
      throw new IllegalArgumentException(
          "must be from 1k to 16M, not " + maxRequestSizeInBytes + " bytes");
    }
    if (maxConnections < 1) {
      throw new IllegalArgumentException("must be at least 1, not " + maxConnections);
    }
    if (idleTimeout.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("must be at least 1s, not " + idleTimeout);
    }
  }

  /** Reads the section. */
  public static AdminSettings from(Config section) {
    return new AdminSettings(
        section.getString("address"),
        section.getInt("port"),
        Path.of(section.getString("token-file")),
        section.getBytes("max-request-size"),
        section.getInt("max-connections"),
        section.getDuration("idle-timeout"),
        Metrics.from(section.getConfig("metrics")),
        section.getBoolean("https"),
        Audit.from(section.getConfig("audit")));
  }
}
