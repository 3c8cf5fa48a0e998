package dev.staffetta.nemesis.fault;

import java.nio.file.Path;

/** The kinds of file that a replica consists of. */
public enum FileKind {
  VOLUME("volumes", ".*\\.vol"),
  RAFT_LOG("current", "log_.*"),
  LEVELDB_TABLE("level", ".*\\.(ldb|sst)"),
  /** The write-ahead log, and the manifest. */
  LEVELDB_LOG("level", ".*\\.log|MANIFEST-.*");

  private final String directory;
  private final String namePattern;

  FileKind(String directory, String namePattern) {
    this.directory = directory;
    this.namePattern = namePattern;
  }

  String directory() {
    return directory;
  }

  boolean matches(Path file) {
    return file.getFileName().toString().matches(namePattern);
  }
}
