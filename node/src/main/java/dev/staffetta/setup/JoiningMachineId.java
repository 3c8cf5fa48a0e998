package dev.staffetta.setup;

import dev.staffetta.listen.OwnerOnlyFile;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The id by which the inviting node recognises this machine. It is a random string kept in the data
 * directory, so that the machine can retry after a lost response or a crash.
 */
final class JoiningMachineId {
  static final String FILE = "joining";

  private final Path file;
  private final Path there;
  private final boolean isNew;
  private final String name;

  /**
   * @param there the directory, of those above the file, that was there before
   * @param isNew whether nobody can have been told of it yet
   */
  private JoiningMachineId(Path file, Path there, boolean isNew, String name) {
    this.file = file;
    this.there = there;
    this.isNew = isNew;
    this.name = name;
  }

  /** The one of a data directory, which is made with it. */
  static JoiningMachineId of(Path data) throws IOException {
    Path there = HostInspector.nearestExisting(data);
    Path file = data.resolve(FILE);
    boolean isNew = Files.notExists(file);
    String name = UUID.randomUUID().toString();
    try {
      OwnerOnlyFile.createIfMissing(file, name);
    } catch (IOException e) {
      new JoiningMachineId(file, there, isNew, name).delete();
      throw e;
    }
    return new JoiningMachineId(file, there, isNew, Files.readString(file));
  }

  String name() {
    return name;
  }

  /**
   * Leaves nothing of what was made for it: for who is sure that no node has noted the name. One
   * that was there before somebody may have noted then.
   */
  void delete() throws IOException {
    if (!isNew) {
      return;
    }
    Files.deleteIfExists(file);
    try {
      for (Path made = file.getParent(); !made.equals(there); made = made.getParent()) {
        Files.deleteIfExists(made);
      }
    } catch (DirectoryNotEmptyException e) {
      // Somebody else has put something there.
    }
  }
}
