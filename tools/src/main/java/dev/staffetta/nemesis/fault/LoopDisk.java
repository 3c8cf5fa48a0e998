package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * A node's own ext4 file system, on a loop device over a sparse image. It can fill up, and it can
 * lose power: the kernel then forgets all data and directory entries that have not reached the
 * image, whichever process wrote them and by whatever means. Needs root. Thread-safe.
 */
final class LoopDisk implements AutoCloseable {
  private static final long MEBIBYTE = 1 << 20;

  /**
   * The journal is committed only by an fsync, and a rename does not write the file's data. The
   * image stands for the platter, so no barrier need reach the machine's real disk.
   */
  private static final String MOUNT_OPTIONS =
      "loop,commit=3600,data=writeback,noauto_da_alloc,nobarrier,noatime,noinit_itable";

  private final Path directory;
  private final Path image;

  /** An empty file that exists on this file system and on no other. */
  private final Path marker;

  private boolean isMounted;

  private LoopDisk(Path directory) {
    this.directory = directory;
    this.image = directory.resolveSibling(directory.getFileName() + ".img");
    this.marker = directory.resolve(".disk-" + UUID.randomUUID());
  }

  /** Whether this process has the privileges and the programs for one. */
  static boolean isPossible(Path anywhere) throws IOException, InterruptedException {
    Path trial = anywhere.resolve("trial");
    try (LoopDisk disk = mount(trial, 16)) {
      run("xfs_io", "-V");
      return true;
    } catch (IOException refused) {
      return false;
    } finally {
      Files.deleteIfExists(anywhere.resolve("trial.img"));
      Files.deleteIfExists(trial);
    }
  }

  /** Mounts a new file system. Its image is beside the directory, and is kept after the close. */
  static LoopDisk mount(Path directory, int mebibytes) throws IOException, InterruptedException {
    LoopDisk disk = new LoopDisk(Files.createDirectories(directory).toRealPath());
    try (RandomAccessFile file =
        new RandomAccessFile(Files.createFile(disk.image).toFile(), "rw")) {
      file.setLength(mebibytes * MEBIBYTE);
    }
    run("mkfs.ext4", "-q", "-m0", "-b4096", "-Elazy_journal_init=1", disk.image.toString());
    disk.attach();
    try {
      Files.delete(disk.directory.resolve("lost+found"));
      Files.createFile(disk.marker);
      run("sync", "--file-system", disk.marker.toString());
      return disk;
    } catch (IOException | InterruptedException e) {
      disk.close();
      throw e;
    }
  }

  /** Leaves only this much free space. */
  void fill(int freeMebibytes) throws IOException, InterruptedException {
    long bytes = Files.getFileStore(directory).getUsableSpace() - freeMebibytes * MEBIBYTE;
    run("fallocate", "--length", Long.toString(bytes), ballast().toString());
  }

  void clear() throws IOException {
    Files.deleteIfExists(ballast());
  }

  /** Makes the pages of a range durable, and no others of that file. */
  void writeBack(Path file, long offset, long length) throws IOException, InterruptedException {
    String range = offset + " " + length;
    run("xfs_io", "-c", "sync_range -w " + range, "-c", "sync_range -a " + range, file.toString());
    // Commits the journal, which has the file's new size and blocks.
    run("sync", directory.toString());
  }

  /** Loses what is not synced, and mounts what remains. No process may have a file open. */
  synchronized void cutPower() throws IOException, InterruptedException {
    requireOwnMount();
    // Through the marker, so that the command fails if the path leads to any other file system.
    run("xfs_io", "-x", "-c", "shutdown", marker.toString());
    run("umount", directory.toString());
    isMounted = false;
    attach();
  }

  /** The loop device detaches itself with the last use of the file system. */
  @Override
  public synchronized void close() throws IOException {
    if (isMounted) {
      isMounted = false;
      new ProcessBuilder("umount", "--lazy", directory.toString()).start().onExit().join();
    }
  }

  private synchronized void attach() throws IOException, InterruptedException {
    run("mount", "-t", "ext4", "-o", MOUNT_OPTIONS, image.toString(), directory.toString());
    isMounted = true;
  }

  /** Shutting down any other file system could stop the whole machine. */
  private void requireOwnMount() throws IOException {
    long device = (Long) Files.getAttribute(marker, "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Path backingFile = Path.of("/sys/dev/block/" + major + ":" + minor, "loop/backing_file");
    if (!Files.exists(backingFile)
        || !Files.readString(backingFile).strip().equals(image.toString())) {
      throw new IOException(directory + " is not mounted from " + image + ": refusing to cut it");
    }
  }

  private Path ballast() {
    return directory.resolve(".ballast");
  }

  private static void run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(List.of(command) + " failed: " + output.strip());
    }
  }
}
