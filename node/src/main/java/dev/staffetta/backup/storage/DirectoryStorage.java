package dev.staffetta.backup.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Objects as files that only their owner can read: written to a temporary file, synced, and then
 * renamed.
 */
final class DirectoryStorage implements ObjectStorage {
  private static final String UPLOADS = "uploads";
  private static final String UPLOAD_SUFFIX = ".staffetta-upload";

  private final Path root;

  DirectoryStorage(Path root) {
    this.root = root;
  }

  @Override
  public Upload create(String name) {
    try {
      Path uploads = createDirectory(root.resolve(UPLOADS));
      return new FileUpload(Files.createTempFile(uploads, "", UPLOAD_SUFFIX), root.resolve(name));
    } catch (IOException e) {
      throw cannotWrite(e);
    }
  }

  @Override
  public Optional<byte[]> read(String name, long offset, int length) {
    Path file = root.resolve(name);
    try (FileChannel channel = FileChannel.open(file)) {
      byte[] bytes = new byte[(int) Math.max(0, Math.min(length, channel.size() - offset))];
      int count =
          Channels.newInputStream(channel.position(offset)).readNBytes(bytes, 0, bytes.length);
      return Optional.of(count == bytes.length ? bytes : Arrays.copyOf(bytes, count));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw BackupException.cannot("read " + file, e);
    }
  }

  @Override
  public long sizeInBytes(String name) {
    try {
      return Files.size(root.resolve(name));
    } catch (NoSuchFileException e) {
      return 0;
    } catch (IOException e) {
      throw BackupException.cannot("read " + root.resolve(name), e);
    }
  }

  @Override
  public List<Listed> list(String folder) {
    return listAfter(folder, "", Integer.MAX_VALUE);
  }

  @Override
  public List<Listed> listAfter(String folder, String name, int limit) {
    List<Listed> found = new ArrayList<>();
    try {
      collect(root.resolve(folder), name, limit, found);
    } catch (IOException e) {
      throw BackupException.cannot("list " + root.resolve(folder), e);
    }
    return found;
  }

  private void collect(Path path, String after, int limit, List<Listed> found) throws IOException {
    String name = root.relativize(path).toString();
    if ((name.compareTo(after) <= 0 && !after.startsWith(name + "/")) || found.size() == limit) {
      return;
    }
    try {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      if (!attributes.isDirectory()) {
        found.add(new Listed(name, attributes.size(), attributes.lastModifiedTime().toInstant()));
        return;
      }
      List<Path> entries = new ArrayList<>();
      try (DirectoryStream<Path> directory = Files.newDirectoryStream(path)) {
        directory.forEach(entries::add);
      }
      Collections.sort(entries);
      for (Path entry : entries) {
        collect(entry, after, limit, found);
      }
    } catch (NoSuchFileException e) {
      // Not created yet, or deleted since its directory was read.
    }
  }

  @Override
  public void delete(String name) {
    deleteAll(List.of(name));
  }

  @Override
  public void deleteAll(List<String> names) {
    Set<Path> directories = new LinkedHashSet<>();
    Path path = root;
    try {
      for (String name : names) {
        path = root.resolve(name);
        if (Files.deleteIfExists(path)) {
          directories.add(path.getParent());
        }
      }
      for (Path directory : directories) {
        path = directory;
        // A manifest must not come back after a power cut when its packs are gone.
        sync(directory);
        deleteEmptyDirectories(root.relativize(directory));
      }
    } catch (IOException e) {
      throw BackupException.cannot("delete " + path, e);
    }
  }

  /** Only those of shipments are this deep, and there are new ones every hour. */
  private void deleteEmptyDirectories(Path innermost) throws IOException {
    try {
      for (Path path = innermost;
          path != null && path.getNameCount() > 3;
          path = path.getParent()) {
        Files.deleteIfExists(root.resolve(path));
      }
    } catch (DirectoryNotEmptyException e) {
      // It goes with its last object.
    }
  }

  @Override
  public void deleteAbandonedUploads() {
    // A recent upload may be the renewal of the caller's own lock, or a shipment, which takes none.
    boolean hasShipments = Files.isDirectory(root.resolve("changes"));
    Instant recently =
        Instant.now().minus(hasShipments ? Duration.ofHours(1) : Duration.ofSeconds(2));
    list(UPLOADS).stream()
        .filter(upload -> upload.name().endsWith(UPLOAD_SUFFIX))
        .filter(upload -> upload.modified().isBefore(recently))
        .forEach(upload -> delete(upload.name()));
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }

  BackupException cannotWrite(IOException cause) {
    String reason = BackupException.reason(cause);
    // Java reports ENOSPC and EDQUOT only by their text.
    boolean isFull = reason.contains("No space left") || reason.contains("quota exceeded");
    String advice = isFull ? BackupException.FULL_DESTINATION_ADVICE : "";
    return new BackupException("cannot write to " + root + ": " + reason + advice, cause);
  }

  private Path createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectory(directory.getParent());
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      if (directory.getParent().startsWith(root)) {
        giveToOwnerOf(directory.getParent(), directory);
      }
      sync(directory.getParent());
    }
    return directory;
  }

  /** What root writes into a user's destination must stay readable for that user's nodes. */
  private static void giveToOwnerOf(Path directory, Path created) throws IOException {
    UserPrincipal owner = Files.getOwner(directory);
    PosixFileAttributeView view =
        Files.getFileAttributeView(
            created, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    UserPrincipal creator = view.getOwner();
    if (creator.getName().equals("root") && !creator.equals(owner)) {
      view.setOwner(owner);
    }
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }

  private final class FileUpload implements Upload {
    private final Path temporaryFile;
    private final Path target;
    private final FileChannel channel;

    FileUpload(Path temporaryFile, Path target) throws IOException {
      this.temporaryFile = temporaryFile;
      this.target = target;
      this.channel = FileChannel.open(temporaryFile, StandardOpenOption.WRITE);
    }

    @Override
    public void write(ByteBuffer bytes) {
      try {
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
      } catch (IOException e) {
        throw cannotWrite(e);
      }
    }

    @Override
    public void commit() {
      try {
        channel.force(true);
        createDirectory(target.getParent());
        giveToOwnerOf(target.getParent(), temporaryFile);
        Files.move(temporaryFile, target, StandardCopyOption.ATOMIC_MOVE);
        sync(target.getParent());
      } catch (IOException e) {
        throw cannotWrite(e);
      }
    }

    @Override
    public void close() {
      try (channel) {
        Files.deleteIfExists(temporaryFile);
      } catch (IOException e) {
        throw cannotWrite(e);
      }
    }
  }
}
