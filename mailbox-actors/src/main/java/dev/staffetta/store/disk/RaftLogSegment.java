package dev.staffetta.store.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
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
 * @param first the index of its first entry
 * @param last the index of its last entry; empty for the open segment, which was still being
 *     written
 */
public record RaftLogSegment(Path path, long first, OptionalLong last) {
  /** The file name that Ratis gives a closed segment. */
  private static final Pattern CLOSED_SEGMENT_NAME = Pattern.compile("log_(\\d+)-(\\d+)");

  private static final Pattern OPEN_SEGMENT_NAME = Pattern.compile("log_inprogress_(\\d+)");

  /** Lists the segments in a directory, in log order; empty if the directory does not exist. */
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
    Matcher closed = CLOSED_SEGMENT_NAME.matcher(name);
    if (closed.matches()) {
      long last = Long.parseLong(closed.group(2));
      return Optional.of(
          new RaftLogSegment(path, Long.parseLong(closed.group(1)), OptionalLong.of(last)));
    }
    Matcher open = OPEN_SEGMENT_NAME.matcher(name);
    return open.matches()
        ? Optional.of(new RaftLogSegment(path, Long.parseLong(open.group(1)), OptionalLong.empty()))
        : Optional.empty();
  }

  public boolean isOpen() {
    return last.isEmpty();
  }

  public RaftSegmentScan scan() throws IOException {
    return RaftSegmentScan.of(read(), first, last);
  }

  /** The term of all its entries, as each term begins a segment; empty if the first is damaged. */
  OptionalLong term() throws IOException {
    return RaftSegmentScan.of(read(), first, OptionalLong.of(first)).lastTerm();
  }

  /**
   * Makes what can be read durable. An fsync alone would not: after one that has failed, Linux
   * keeps the unwritten pages in its cache as if they were written.
   */
  void rewrite() throws IOException {
    Files.write(path, read(), StandardOpenOption.WRITE);
    DurableFile.force(path, StandardOpenOption.WRITE);
  }

  /** Renames the file to that of a closed segment with this last index. */
  void closeAt(long lastIndex) throws IOException {
    Files.move(
        path,
        path.resolveSibling("log_" + first + "-" + lastIndex),
        StandardCopyOption.ATOMIC_MOVE);
    DurableFile.forceDirectory(path.getParent());
  }

  /**
   * Truncates the segment after the last complete entry. Durable on return, so that truncated bytes
   * cannot reappear after later appends.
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
      closeAt(scan.next() - 1);
    }
  }

  public void delete() throws IOException {
    Files.delete(path);
    DurableFile.forceDirectory(path.getParent());
  }

  /** A file that can be opened but not read has a bad sector. */
  private byte[] read() throws IOException {
    try {
      return Files.readAllBytes(path);
    } catch (FileSystemException notOpened) {
      throw notOpened;
    } catch (IOException e) {
      throw new DamagedReplicaException(path + " cannot be read: " + e.getMessage(), e);
    }
  }
}
