package dev.staffetta.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.staffetta.backup.proto.StandbyHeartbeat;
import dev.staffetta.backup.storage.ObjectStorage.OldVersions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The objects in which standbys say how far they are. An instance writes those of one standby, and
 * is not thread-safe.
 *
 * <p>A heartbeat replaces the one before, which a versioned bucket keeps. So the writer erases the
 * old versions from time to time. If a versioned bucket refuses, it moves on to another name, since
 * services limit the versions of one object.
 */
public final class Heartbeats {
  static final String FOLDER = "standbys";

  /** MinIO raises an alert at 100 versions. */
  private static final int WRITES_PER_CLEANUP = 90;

  /** A cleanup delays the next heartbeat, so a backlog is erased in parts. */
  private static final int VERSIONS_PER_CLEANUP = 150;

  /** Too old for a switch to count the object as another standby, but not for a prune. */
  private static final Duration RETIRED_AGE = Duration.ofHours(1);

  private final String cluster;
  private String name;
  private long writes;

  public Heartbeats(String cluster) {
    this.cluster = cluster;
    this.name = name(cluster);
  }

  /** Replaces the standby's heartbeat. */
  public void write(Repository repository, StandbyHeartbeat heartbeat) {
    repository.write(name, heartbeat);
    if (++writes % WRITES_PER_CLEANUP != 0 || cleanUp(repository)) {
      return;
    }
    String retired = name;
    name = name(cluster + " " + heartbeat.getTimeMillis());
    repository.write(name, heartbeat);
    // It stays until the next cleanup, because a prune may have listed only this name.
    long earlier = heartbeat.getTimeMillis() - RETIRED_AGE.toMillis();
    repository.write(retired, heartbeat.toBuilder().setTimeMillis(earlier).build());
  }

  /** The last heartbeat of each standby, however old. */
  public static List<StandbyHeartbeat> readAll(Repository repository) {
    Map<String, StandbyHeartbeat> byCluster = new TreeMap<>();
    BinaryOperator<StandbyHeartbeat> later =
        BinaryOperator.maxBy(Comparator.comparingLong(StandbyHeartbeat::getTimeMillis));
    repository
        .readAll(FOLDER, StandbyHeartbeat.parser())
        .values()
        .forEach(one -> byCluster.merge(one.getCluster(), one, later));
    return List.copyOf(byCluster.values());
  }

  public static void delete(Repository repository, String cluster) {
    repository.storage().deleteAll(namesOf(repository, cluster));
  }

  /** Returns false if the bucket is known to keep versions that cannot be erased. */
  private boolean cleanUp(Repository repository) {
    List<String> names = namesOf(repository, cluster);
    if (names.contains(name)) {
      repository.storage().deleteAll(names.stream().filter(other -> !other.equals(name)).toList());
    }
    OldVersions versions =
        repository.storage().eraseOldVersions(name, name::equals, VERSIONS_PER_CLEANUP);
    return versions.retainedBytes() == 0 && !versions.areUnlisted();
  }

  private static List<String> namesOf(Repository repository, String cluster) {
    return repository.readAll(FOLDER, StandbyHeartbeat.parser()).entrySet().stream()
        .filter(object -> object.getValue().getCluster().equals(cluster))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static String name(String seed) {
    return FOLDER + "/" + Hashing.sha256().hashString(seed, UTF_8).toString().substring(0, 16);
  }
}
