package dev.staffetta.nemesis.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCheckerTest {
  private static final Folder INBOX = new Folder("alice", "INBOX");
  private static final Folder ARCHIVE = new Folder("alice", "Archive");

  /** A message is delivered before the backup, and moved during it. */
  private static final List<Operation> HISTORY =
      List.of(
          new Operation.Delivery(done(1, 2), "m", List.of(INBOX), Set.of(), OptionalLong.of(1)),
          new Operation.Transfer(
              done(11, 12), new MessageInstance(INBOX, 1), "m", ARCHIVE, OptionalLong.of(1), true));

  @ParameterizedTest
  @CsvSource({"true, false, true", "false, true, true", "true, true, false", "false, false, false"})
  void aMessageThatMovesMustBeInExactlyOneFolder(
      boolean isInInbox, boolean isInArchive, boolean holds) {
    List<FolderRead> restored = List.of(read(INBOX, isInInbox), read(ARCHIVE, isInArchive));
    assertThat(BackupChecker.check(HISTORY, new TimeSpan(10, 20), restored).isEmpty())
        .isEqualTo(holds);
  }

  private static Attempt done(long began, long ended) {
    return new Attempt("client", "node1", new TimeSpan(began, ended), Outcome.DONE);
  }

  private static FolderRead read(Folder folder, boolean hasMessage) {
    List<FolderRead.Sighting> messages =
        hasMessage ? List.of(new FolderRead.Sighting(1, "m", Set.of())) : List.of();
    return new FolderRead(
        "reader",
        "restored",
        new TimeSpan(50, 51),
        folder,
        2,
        OptionalLong.empty(),
        messages,
        true);
  }
}
