package dev.staffetta.migrate.archive;

import dev.staffetta.migrate.FolderInfo;
import java.util.List;
import java.util.Objects;

/**
 * The file {@code staffetta-folders.json} of an export. It holds what Maildir and mbox cannot:
 * exact folder names, special use, and the counters of an empty mbox.
 */
public record Manifest(List<Entry> folders) {
  public static final String FILE = "staffetta-folders.json";

  /**
   * One folder.
   *
   * @param path of the folder's directory or file below the export, with {@code /} between names
   */
  public record Entry(String path, FolderInfo folder) {
    public Entry {
      Objects.requireNonNull(path);
      Objects.requireNonNull(folder);
    }
  }

  public Manifest {
    folders = List.copyOf(folders);
  }
}
