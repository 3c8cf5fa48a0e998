package dev.staffetta.store.jobs;

import dev.staffetta.store.proto.StoredTask;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the tasks that this node is running, so that its next start knows which ones it died in.
 * The file has a slot for each: a length (2), and a {@link StoredTask}. It is never fsynced: it
 * must outlive the process, and no task causes a power failure. Thread-safe; all methods block.
 *
 * <p>An I/O error only loses a count, so it is not passed on.
 */
final class RunningTaskFile {
  private static final Logger log = LoggerFactory.getLogger(RunningTaskFile.class);
  private static final int SLOT_BYTES = 1024;

  private final Path path;
  private final BitSet usedSlots = new BitSet();

  /** Not a channel, which the interrupt of one job's thread would close for all. */
  private Optional<RandomAccessFile> file = Optional.empty();

  private boolean isClosed;

  RunningTaskFile(Path path) {
    this.path = path;
  }

  /** The tasks that the last process left, each with its crashes before that attempt. */
  List<StoredTask> readLeftovers() {
    List<StoredTask> tasks = new ArrayList<>();
    try {
      byte[] bytes = Files.exists(path) ? Files.readAllBytes(path) : new byte[0];
      for (int slot = 0; slot + Short.BYTES < bytes.length; slot += SLOT_BYTES) {
        int length = ByteBuffer.wrap(bytes).getShort(slot);
        if (length > 0 && slot + Short.BYTES + length <= bytes.length) {
          tasks.add(StoredTask.parseFrom(ByteBuffer.wrap(bytes, slot + Short.BYTES, length)));
        }
      }
    } catch (IOException e) {
      log.warn("Cannot read {}: {}", path, e.toString());
    }
    return tasks;
  }

  /** Adds a task, and returns its slot. */
  synchronized int add(TaskId task, int crashes) {
    int slot = usedSlots.nextClearBit(0);
    usedSlots.set(slot);
    replace(slot, task, crashes);
    return slot;
  }

  synchronized void replace(int slot, TaskId task, int crashes) {
    write(
        slot,
        StoredTask.newBuilder()
            .setJob(task.job())
            .setName(task.name())
            .setCrashes(crashes)
            .build()
            .toByteArray());
  }

  synchronized void remove(int slot) {
    write(slot, new byte[0]);
    usedSlots.clear(slot);
  }

  /** Deletes the file. */
  synchronized void clear() {
    try {
      if (file.isPresent()) {
        file.get().close();
        file = Optional.empty();
      }
      Files.deleteIfExists(path);
    } catch (IOException e) {
      log.warn("Cannot delete {}: {}", path, e.toString());
    }
  }

  /** Deletes the file, and lists no more tasks. Idempotent. */
  synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      clear();
    }
  }

  private void write(int slot, byte[] task) {
    if (isClosed) {
      return;
    }
    try {
      if (file.isEmpty()) {
        file = Optional.of(new RandomAccessFile(path.toFile(), "rw"));
      }
      file.get().seek((long) slot * SLOT_BYTES);
      file.get()
          .write(
              ByteBuffer.wrap(new byte[Short.BYTES + task.length])
                  .putShort((short) task.length)
                  .put(task)
                  .array());
    } catch (IOException e) {
      log.debug("Cannot write {}", path, e);
    }
  }
}
