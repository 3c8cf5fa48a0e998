package dev.staffetta.migrate.source;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens mbox files for random access, one at a time. A file that must be decoded goes into a
 * temporary file, which is kept until another file is opened. Used by one thread.
 */
final class MboxChannels implements Closeable {
  private record Opened(Path file, FileChannel channel) {}

  private final Consumer<String> noticePrinter;
  private Optional<Opened> current = Optional.empty();

  MboxChannels(Consumer<String> noticePrinter) {
    this.noticePrinter = noticePrinter;
  }

  /** Opens a file. The channel is closed by the next call for another file. */
  FileChannel open(Path file) throws IOException {
    if (current.filter(opened -> opened.file().equals(file)).isEmpty()) {
      close();
      try (DecodedFile decoded = DecodedFile.open(file)) {
        decoded.repairs().ifPresent(repairs -> noticePrinter.accept(file + ": " + repairs));
        FileChannel channel =
            decoded.isPlain() ? FileChannel.open(file, LinkOption.NOFOLLOW_LINKS) : copy(decoded);
        current = Optional.of(new Opened(file, channel));
      } catch (IOException e) {
        throw new IOException("cannot read " + file + ": " + SourceText.reason(e), e);
      }
    }
    return current.orElseThrow().channel();
  }

  private static FileChannel copy(DecodedFile decoded) throws IOException {
    Path temporary = Files.createTempFile("staffetta-import", ".mbox");
    FileChannel channel =
        FileChannel.open(
            temporary,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try {
      decoded.stream().transferTo(Channels.newOutputStream(channel));
      return channel;
    } catch (IOException e) {
      channel.close();
      throw new IOException(
          "decoding it into " + temporary.getParent() + " failed: " + SourceText.reason(e), e);
    }
  }

  @Override
  public void close() throws IOException {
    Optional<Opened> closed = current;
    current = Optional.empty();
    if (closed.isPresent()) {
      closed.get().channel().close();
    }
  }
}
