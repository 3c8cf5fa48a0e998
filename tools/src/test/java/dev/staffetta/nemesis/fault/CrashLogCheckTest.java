package dev.staffetta.nemesis.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.history.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CrashLogCheckTest {
  private static final String ERROR = "2027-01-02T11:42:56.034Z ERROR ";
  private static final String SUPERVISOR = ERROR + "d.staffetta.mailbox.Mailbox  Supervisor ";
  private static final String REGION_CRASH =
      ERROR + "o.a.p.a.OneForOneStrategy    entity #8, but there are 8 partitions";
  private static final String JOURNAL_FAILURE =
      SUPERVISOR + "StopSupervisor saw failure: Failed to persist event type [Appended]";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        REGION_CRASH,
        SUPERVISOR + "RestartSupervisor saw failure [2]: no such message",
        SUPERVISOR
            + "StopSupervisor saw failure: Exception during recovery while handling [Appended]",
        ERROR + "d.s.wire.SessionStageLogic   imap-7: internal error in the session",
        ERROR + "d.s.listen.SelectorThread    Internal error while handling a socket; closing it",
        ERROR + "d.staffetta.listen.Listener  imap-7: a bug in opening the session",
        ERROR + "dev.staffetta.node.Node      cannot rejoin: no region; the node stops",
        ERROR + "d.s.store.replica.Partition  partition 1: invariant violated: the log has a gap",
        "# A fatal error has been detected by the Java Runtime Environment:",
        "java.lang.OutOfMemoryError: Java heap space",
        "Caused by: java.lang.NullPointerException: null",
        "java.lang.ArrayIndexOutOfBoundsException: Index 8 out of bounds for length 8"
      })
  void reportsACrashWithItsFileAndLine(String line) throws IOException {
    Path log = Files.write(directory.resolve("node12.out"), List.of(JOURNAL_FAILURE, line));

    assertThat(CrashLogCheck.run(directory))
        .extracting(Violation::what)
        .containsExactly(log + ":2: " + line);
  }

  @Test
  void acceptsTheErrorsThatFaultsCause() throws IOException {
    Files.write(
        directory.resolve("node1.out"),
        List.of(
            JOURNAL_FAILURE,
            SUPERVISOR
                + "StopSupervisor saw failure: due to: d.s.s.disk.DamagedReplicaException: rot",
            ERROR + "dev.staffetta.node.Node      the disk is full; the node stops",
            "node1 cannot rejoin yet: its address is not available",
            "Caused by: java.io.IOException: the leader has changed"));

    assertThat(CrashLogCheck.run(directory)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"node1 has rejoined after 2481 ms", "node1 is up after 9 ms; data in d"})
  void aFailedStartInAnEndedMembershipIsAcceptedOnlyIfTheNodeReturnsToService(String inService)
      throws IOException {
    String failedStart =
        ERROR + "o.a.p.a.OneForOneStrategy requirement failed: Cluster node must not be terminated";
    String attempt = "node1 is outside its cluster and joins again: its cluster marked it down";
    Path log =
        Files.write(
            directory.resolve("node1.out"),
            List.of(failedStart, REGION_CRASH, inService, failedStart, attempt));

    assertThat(CrashLogCheck.run(directory))
        .extracting(Violation::what)
        .containsExactly(log + ":2: " + REGION_CRASH, log + ":4: " + failedStart);
  }

  @Test
  void aCrashLoopDoesNotHideTheCrashOfAnotherCluster() throws IOException {
    Files.write(directory.resolve("node1.out"), Collections.nCopies(1000, REGION_CRASH));
    Path standby = Files.createDirectory(directory.resolve("standby")).resolve("node1.out");
    Files.writeString(standby, REGION_CRASH);

    assertThat(CrashLogCheck.run(directory))
        .extracting(Violation::what)
        .hasSizeLessThan(10)
        .contains(standby + ":1: " + REGION_CRASH);
  }

  @Test
  void readsPastACharacterThatAKillHasCutOff() throws IOException {
    Path log = Files.write(directory.resolve("node1.out"), new byte[] {(byte) 0xC3});
    Files.writeString(log, REGION_CRASH, StandardOpenOption.APPEND);

    assertThat(CrashLogCheck.run(directory)).hasSize(1);
  }
}
