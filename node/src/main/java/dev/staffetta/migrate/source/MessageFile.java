package dev.staffetta.migrate.source;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** A file that holds one message, in a Maildir or as {@code .eml}. */
final class MessageFile {
  private MessageFile() {}

  /**
   * Opens a message file, skipping the separator line that some programs put before the header.
   *
   * @param notices receives a description of any repairs to the text
   * @throws IOException also if the file is in another format
   */
  static DecodedFile open(Path file, Consumer<String> notices) throws IOException {
    DecodedFile decoded = DecodedFile.open(file);
    try {
      String start = decoded.start();
      Optional<ForeignFormat> foreign = ForeignFormat.of(start);
      if (foreign.isPresent()) {
        throw new IOException(foreign.get().reason());
      }
      decoded.repairs().ifPresent(repairs -> notices.accept(file + ": " + repairs));
      if (hasSeparator(start)) {
        decoded.dropFirstLine();
      }
      return decoded;
    } catch (IOException e) {
      decoded.close();
      throw e;
    }
  }

  /** Whether a file that begins with this text has a separator line, and a header below it. */
  static boolean hasSeparator(String start) {
    return start.startsWith("From ")
        && MboxSeparator.beginsFile(start)
        && HeaderHeuristic.score(start.substring(start.indexOf('\n') + 1)) > 0;
  }
}
