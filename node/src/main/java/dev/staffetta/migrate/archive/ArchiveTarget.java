package dev.staffetta.migrate.archive;

import java.io.IOException;
import java.io.OutputStream;

/** Where the files of an export go. Paths are relative, with {@code /} between names. */
public interface ArchiveTarget {
  /** Begins a file that does not exist yet. The caller closes it. */
  OutputStream create(String path) throws IOException;
}
