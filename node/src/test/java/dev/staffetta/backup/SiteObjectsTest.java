package dev.staffetta.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.reflect.Reflection;
import dev.staffetta.backup.format.BackupSecret;
import dev.staffetta.backup.format.Heartbeats;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.format.SiteMarks;
import dev.staffetta.backup.format.Timeline;
import dev.staffetta.backup.proto.SiteMark;
import dev.staffetta.backup.proto.StandbyHeartbeat;
import dev.staffetta.backup.storage.ObjectStorage;
import dev.staffetta.backup.storage.ObjectStorage.OldVersions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What heartbeats and site marks cost in a versioned bucket. */
class SiteObjectsTest {
  private final Multiset<String> versions = HashMultiset.create();
  private Repository repository;
  private boolean isLocked;
  private int listings;

  @BeforeEach
  void open(@TempDir Path directory) {
    ObjectStorage files = ObjectStorage.ofDirectory(directory.resolve("backups"));
    ObjectStorage bucket =
        Reflection.newProxy(
            ObjectStorage.class,
            (proxy, method, arguments) -> {
              if (method.getName().equals("put")) {
                versions.add((String) arguments[0]);
              } else if (method.getName().equals("list")) {
                listings++;
              } else if (method.getName().equals("eraseOldVersions") && isLocked) {
                return new OldVersions(0, 1, false, Optional.of("locked"));
              } else if (method.getName().equals("eraseOldVersions")) {
                versions.setCount((String) arguments[0], 1);
              }
              return method.invoke(files, arguments);
            });
    BackupSecret.generateKeyFile(directory.resolve("key"));
    repository = Repository.openOrCreate(bucket, BackupSecret.ofKeyFile(directory.resolve("key")));
    versions.clear();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void heartbeatsPileUpNoVersionsAndAnyReaderFindsOneThatIsFresh(boolean hasObjectLock) {
    isLocked = hasObjectLock;
    Heartbeats writer = new Heartbeats("b");
    Set<String> listed = Set.of();
    for (int i = 0; i < 190; i++) {
      long now = 1_800_000_000_000L + i * 10_000L;
      StandbyHeartbeat beat =
          StandbyHeartbeat.newBuilder().setCluster("b").setTimeMillis(now).setAsOfMillis(1).build();
      writer.write(repository, beat);

      assertThat(Heartbeats.readAll(repository)).containsExactly(beat);
      // Release 0.4.0 takes each object for a standby. Its prune heeds those of the last day.
      Map<String, StandbyHeartbeat> objects =
          repository.readAll("standbys", StandbyHeartbeat.parser());
      assertThat(objects.values())
          .hasSizeLessThanOrEqualTo(hasObjectLock ? 2 : 1)
          .allMatch(one -> now - one.getTimeMillis() < 86_400_000 && one.getAsOfMillis() == 1)
          .filteredOn(one -> now - one.getTimeMillis() < 900_000)
          .containsExactly(beat);
      assertThat(listed.isEmpty() || listed.stream().anyMatch(objects::containsKey)).isTrue();
      listed = objects.keySet();
    }

    assertThat(versions.entrySet()).allMatch(name -> name.getCount() < 100);
    assertThat(versions.elementSet()).hasSize(hasObjectLock ? 3 : 1);
    new Heartbeats("c").write(repository, StandbyHeartbeat.newBuilder().setCluster("c").build());
    Heartbeats.delete(repository, "b");
    assertThat(Heartbeats.readAll(repository))
        .extracting(StandbyHeartbeat::getCluster)
        .containsExactly("c");
  }

  /** A site's term is ahead of the marks if it was promoted without the destination. */
  @ParameterizedTest
  @CsvSource({"0, 0", "3, 3", "3, 0"})
  void aPollFindsTheNextMarkAtOnceAndListsOnlyThen(long ownTerm, long endedTerm) {
    SiteMarks watcher = new SiteMarks(repository);
    watcher.poll(ownTerm);
    listings = 0;
    for (int i = 0; i < 20; i++) {
      assertThat(watcher.poll(ownTerm).marks()).isEmpty();
    }
    assertThat(listings).isZero();

    SiteMark mark = claim(endedTerm);

    assertThat(watcher.poll(ownTerm).marks()).containsExactly(mark);
  }

  @Test
  void pollsAlsoFindTheMarkOfAnUnrelatedTimeline() {
    SiteMarks watcher = new SiteMarks(repository);
    watcher.poll(0);
    SiteMark mark = claim(7);
    for (int i = 0; i < 60; i++) {
      watcher.poll(0);
    }

    assertThat(watcher.poll(0).marks()).containsExactly(mark);
  }

  private SiteMark claim(long endedTerm) {
    return new SiteMarks(repository)
        .claim(new Timeline(endedTerm, "a"), "b", SiteMark.Kind.SWITCH, Instant.EPOCH, List.of());
  }
}
