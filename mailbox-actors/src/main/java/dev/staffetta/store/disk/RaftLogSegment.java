package dev.staffetta.store.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A segment file of the Raft log of a group that is not open.
 *
 * @param first index of its first entry
 * @param last that of its last one; empty: it is the one that was still written
 */
public record RaftLogSegment(Path path, long first, OptionalLong last) {
  /** As Ratis names them. */
  private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");

  private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");

  /** All of a log, by their entries; none: there is no such directory. */
  public static List<RaftLogSegment> in(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .flatMap(file -> of(file).stream())
          .sorted(Comparator.comparingLong(RaftLogSegment::first))
          .toList();
    }
  }

  private static Optional<RaftLogSegment> of(Path path) {
    String name = path.getFileName().toString();
    Matcher closed = CLOSED.matcher(name);
    if (closed.matches()) {
      long last = Long.parseLong(closed.group(2));
      return Optional.of(
          new RaftLogSegment(path, Long.parseLong(closed.group(1)), OptionalLong.of(last)));
    }
    Matcher open = OPEN.matcher(name);
    return open.matches()
        ? Optional.of(new RaftLogSegment(path, Long.parseLong(open.group(1)), OptionalLong.empty()))
        : Optional.empty();
  }

  public boolean isOpen() {
    return last.isEmpty();
  }

  public RaftSegmentScan scan() throws IOException {
    return RaftSegmentScan.of(Files.readAllBytes(path), first, last);
  }

  /**
   * Cuts off what is behind the last whole entry. On the disk when it returns: what was cut off
   * must not show again behind what is written there next.
   */
  void truncate(RaftSegmentScan scan) throws IOException {
    if (scan.next() == first) {
      delete();
      return;
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
      channel.truncate(scan.end());
      channel.force(true);
    }
    if (!isOpen()) {
      // Its name says how far it goes.
      Path renamed = path.resolveSibling("log_" + first + "-" + (scan.next() - 1));
      Files.move(path, renamed, StandardCopyOption.ATOMIC_MOVE);
      DurableFile.forceDirectory(path.getParent());
    }
  }

  public void delete() throws IOException {
    Files.delete(path);
    DurableFile.forceDirectory(path.getParent());
  }
}
