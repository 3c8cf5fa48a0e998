package dev.staffetta.delivery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The spool file of a message, written sequentially on threads that may block. It is not synced,
 * since it is useless after a crash.
 */
final class SpoolFile {
  private static final Logger log = LoggerFactory.getLogger(SpoolFile.class);

  private static final int READ_BYTES = 256 << 10;

  private final Path path;
  private final Executor blocking;

  /** The end of the chain of file operations; guarded by this. */
  private CompletionStage<FileChannel> lastOperation;

  private boolean isDeleted;

  SpoolFile(Path path, Executor blocking) {
    this.path = path;
    this.blocking = blocking;
    this.lastOperation =
        CompletableFuture.supplyAsync(
            () ->
                io(
                    () ->
                        FileChannel.open(
                            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)),
            blocking);
  }

  Path path() {
    return path;
  }

  synchronized CompletionStage<Void> append(List<ByteString> chunks) {
    lastOperation =
        lastOperation.thenApplyAsync(
            channel ->
                io(
                    () -> {
                      for (ByteString chunk : chunks) {
                        for (ByteBuffer buffer : chunk.getByteBuffers()) {
                          while (buffer.hasRemaining()) {
                            channel.write(buffer);
                          }
                        }
                      }
                      return channel;
                    }),
            blocking);
    return lastOperation.thenAccept(channel -> {});
  }

  /** Closes the file; it can be read then. */
  synchronized CompletionStage<Void> finish() {
    lastOperation = lastOperation.thenApplyAsync(SpoolFile::close, blocking);
    return lastOperation.thenAccept(channel -> {});
  }

  /** Reads one chunk of the finished file; empty at end of file. */
  CompletionStage<ByteString> read(long offset) {
    return CompletableFuture.supplyAsync(
        () ->
            io(
                () -> {
                  ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
                  try (FileChannel channel = FileChannel.open(path)) {
                    channel.read(buffer, offset);
                  }
                  return ByteString.fromArrayUnsafe(buffer.array(), 0, buffer.position());
                }),
        blocking);
  }

  /** Closes the file after what is being written, and deletes it. May be called twice. */
  synchronized void delete() {
    if (isDeleted) {
      return;
    }
    isDeleted = true;
    lastOperation =
        lastOperation.whenCompleteAsync(
            (channel, failure) -> {
              if (channel != null) {
                close(channel);
              }
              try {
                Files.deleteIfExists(path);
              } catch (IOException e) {
                log.warn("Cannot delete {}; it will be removed at the next start", path, e);
              }
            },
            blocking);
  }

  private static FileChannel close(FileChannel channel) {
    return io(
        () -> {
          channel.close();
          return channel;
        });
  }

  private interface Io<T> {
    T run() throws IOException;
  }

  private static <T> T io(Io<T> action) {
    try {
      return action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
