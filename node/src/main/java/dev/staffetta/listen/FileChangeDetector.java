package dev.staffetta.listen;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Detects whether any of a group of files has been written since the last check. */
final class FileChangeDetector {
  private record Stamp(FileTime time, long size) {}

  private final List<Path> files;

  /** As they were at the last look; empty: one of them could not be looked at. Of one thread. */
  private Optional<List<Stamp>> last;

  /** From how they are now on. */
  FileChangeDetector(List<Path> files) {
    this.files = List.copyOf(files);
    this.last = stamps();
  }

  /** Whether they have changed; from now on they have not. */
  boolean pollChanged() {
    Optional<List<Stamp>> now = stamps();
    boolean haveChanged = !now.equals(last);
    last = now;
    return haveChanged;
  }

  private Optional<List<Stamp>> stamps() {
    List<Stamp> stamps = new ArrayList<>();
    try {
      for (Path file : files) {
        stamps.add(new Stamp(Files.getLastModifiedTime(file), Files.size(file)));
      }
      return Optional.of(stamps);
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
