package dev.staffetta.process;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system in memory on a node's directory, which can be filled. */
public final class SmallDisk implements AutoCloseable {
  private static final int MEBIBYTE = 1 << 20;

  private final Path directory;
  private final int mebibytes;

  private SmallDisk(Path directory, int mebibytes) {
    this.mebibytes = mebibytes;
    this.directory = directory;
  }

  /** Whether this process may mount one. */
  public static boolean isPossible(Path anywhere) throws IOException, InterruptedException {
    Path trial = Files.createDirectories(anywhere.resolve("trial"));
    boolean isMounted = run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", trial.toString());
    if (isMounted) {
      run("umount", trial.toString());
    }
    Files.delete(trial);
    return isMounted;
  }

  public static SmallDisk mount(Path directory, int mebibytes)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    if (!run(
        "mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", directory.toString())) {
      throw new IOException("cannot mount a file system on " + directory);
    }
    return new SmallDisk(directory, mebibytes);
  }

  /** Shrinks the file system to leave the given free space. */
  public void fill(int freeMebibytes) throws IOException, InterruptedException {
    FileStore disk = Files.getFileStore(directory);
    resize((disk.getTotalSpace() - disk.getUsableSpace()) / MEBIBYTE + freeMebibytes);
  }

  public void clear() throws IOException, InterruptedException {
    resize(mebibytes);
  }

  private void resize(long to) throws IOException, InterruptedException {
    if (!run(
        "mount",
        "--options-mode",
        "ignore",
        "-o",
        "remount,size=" + to + "m",
        directory.toString())) {
      throw new IOException("cannot resize the file system on " + directory);
    }
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }

  @Override
  public void close() throws IOException {
    try {
      run("umount", "-l", directory.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
