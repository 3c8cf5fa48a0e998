package dev.staffetta.backup.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Named objects that are written atomically and durably. Names are made by this program only, with
 * {@code /} between their parts. Thread-safe. Failures are {@link BackupException}s, and {@code
 * toString} names the destination without any secret.
 */
public interface ObjectStorage extends AutoCloseable {
  /** An object in a listing; the time is by the storage's clock. */
  record Listed(String name, long sizeInBytes, Instant modified) {}

  /**
   * What became of the versions that a storage keeps of deleted and replaced objects.
   *
   * @param retainedBytes the size of the versions that the storage refused to erase
   * @param areUnlisted it keeps versions, but does not list them, or not which one is current
   * @param refusal the storage's last error, if it refused to list or erase versions
   */
  record OldVersions(
      long erasedBytes, long retainedBytes, boolean areUnlisted, Optional<String> refusal) {
    public static final OldVersions NONE = new OldVersions(0, 0, false, Optional.empty());
  }

  /** An object that is being written. Closing it without a commit discards it. */
  interface Upload extends AutoCloseable {
    void write(ByteBuffer bytes);

    /** Makes the object visible, in place of any other of its name. */
    void commit();

    @Override
    void close();
  }

  /** Opens {@code s3://BUCKET/PREFIX} or a directory. Neither needs to hold anything yet. */
  static ObjectStorage open(String destination, S3Options s3, Path scratchDirectory) {
    if (destination.startsWith(S3Storage.SCHEME)) {
      return S3Storage.open(destination, s3, scratchDirectory);
    }
    if (destination.isBlank() || destination.matches("(?s)[a-zA-Z][a-zA-Z0-9+.-]*://.*")) {
      throw new BackupException("a backup destination is a directory or s3://BUCKET/PREFIX");
    }
    return ofDirectory(Path.of(destination));
  }

  /** A directory, which need not be closed. */
  static ObjectStorage ofDirectory(Path directory) {
    return new DirectoryStorage(directory.toAbsolutePath().normalize());
  }

  Upload create(String name);

  /** Up to {@code length} bytes, fewer at the object's end; empty if there is no such object. */
  Optional<byte[]> read(String name, long offset, int length);

  /** 0 if there is no such object. */
  long sizeInBytes(String name);

  /** All objects below a folder such as {@code packs}. */
  List<Listed> list(String folder);

  /**
   * The first objects below a folder whose names sort after a name, in that order. A result of
   * fewer than {@code limit} objects is the last.
   */
  default List<Listed> listAfter(String folder, String name, int limit) {
    return list(folder).stream()
        .filter(object -> object.name().compareTo(name) > 0)
        .sorted(Comparator.comparing(Listed::name))
        .limit(limit)
        .toList();
  }

  /** Does nothing if there is no such object. */
  void delete(String name);

  /** Deletes in any order. When it returns, all deletions are durable. */
  default void deleteAll(List<String> names) {
    names.forEach(this::delete);
  }

  /** Deletes what killed writers left behind. Only shipments may be written meanwhile. */
  void deleteAbandonedUploads();

  /**
   * Erases the old versions of the objects whose names have a prefix and match the predicate, which
   * is called for each version. Only the newest {@code limit} are listed, so limit only the
   * versions of an object that exists: erasing a delete marker would uncover the rest.
   */
  default OldVersions eraseOldVersions(String namePrefix, Predicate<String> names, long limit) {
    return OldVersions.NONE;
  }

  /** The last error of a request that is still being retried. Does not block. */
  default Optional<String> pendingError() {
    return Optional.empty();
  }

  /** The failure of a caller that has stopped waiting for a request. Does not block. */
  default BackupException timedOut(Duration timeout) {
    return new BackupException(
        "%s has not answered within %d s%s"
            .formatted(
                this,
                timeout.toSeconds(),
                pendingError().map("; last error: "::concat).orElse("")));
  }

  default void put(String name, byte[] bytes) {
    try (Upload upload = create(name)) {
      upload.write(ByteBuffer.wrap(bytes));
      upload.commit();
    }
  }

  @Override
  void close();
}
