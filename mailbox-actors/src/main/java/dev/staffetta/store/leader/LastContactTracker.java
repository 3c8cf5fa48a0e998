package dev.staffetta.store.leader;

import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks when each other node was last heard from, across restarts, so that an isolated node can
 * report since when it has been alone. Informational only, so losing the last minute in a crash
 * does no harm.
 */
public final class LastContactTracker {
  private static final Logger log = LoggerFactory.getLogger(LastContactTracker.class);
  private static final Duration RECENT_CONTACT_WINDOW = Duration.ofSeconds(3);
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

  private final Path file;
  private final Map<String, Instant> lastContactByNode = new ConcurrentSkipListMap<>();

  /** When the file was last written. Guarded by this. */
  private Instant lastSavedAt = Instant.EPOCH;

  private LastContactTracker(Path file) {
    this.file = file;
  }

  /** Creates a tracker with the times saved in a directory, if there are any. */
  public static LastContactTracker in(Path directory) {
    LastContactTracker tracker = new LastContactTracker(directory.resolve("last-heard"));
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(tracker.file)) {
      properties.load(reader);
      for (String node : properties.stringPropertyNames()) {
        tracker.lastContactByNode.put(node, Instant.parse(properties.getProperty(node)));
      }
    } catch (NoSuchFileException e) {
      log.debug("{} does not exist yet", tracker.file);
    } catch (IOException | DateTimeParseException | IllegalArgumentException e) {
      log.warn("{} cannot be read: {}", tracker.file, e.toString());
    }
    return tracker;
  }

  /** The time of the last contact, by node name; nodes that were never heard from are absent. */
  public Map<String, Instant> times() {
    return new TreeMap<>(lastContactByNode);
  }

  /** Records the nodes that were heard from recently. Call it periodically. */
  public synchronized void update(RaftRequestRouter router, Instant now) {
    boolean hasContact = false;
    for (RaftPeer peer : router.nodes()) {
      String node = peer.getId().toString();
      if (router.hasHeardFrom(node, RECENT_CONTACT_WINDOW)) {
        lastContactByNode.put(node, now.truncatedTo(ChronoUnit.SECONDS));
        hasContact = true;
      }
    }
    if (hasContact && Duration.between(lastSavedAt, now).abs().compareTo(SAVE_INTERVAL) > 0) {
      lastSavedAt = now;
      write();
    }
  }

  private void write() {
    Properties properties = new Properties();
    lastContactByNode.forEach((node, time) -> properties.setProperty(node, time.toString()));
    StringWriter text = new StringWriter();
    try {
      properties.store(text, "When this node last heard of the others.");
      DurableFile.write(file, text.toString());
    } catch (IOException e) {
      log.warn("{} cannot be written: {}", file, e.toString());
    }
  }
}
