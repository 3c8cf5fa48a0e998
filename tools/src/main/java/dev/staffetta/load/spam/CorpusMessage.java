package dev.staffetta.load.spam;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A message of the SpamAssassin corpus, whose directory names say what is spam. */
record CorpusMessage(Path file, boolean isSpam) {
  /** All messages, in the order of their paths. */
  static List<CorpusMessage> listAll(Path corpus) throws IOException {
    try (Stream<Path> files = Files.walk(corpus, 2)) {
      return files
          .filter(file -> file.toString().endsWith(".txt"))
          .sorted()
          .map(
              file ->
                  new CorpusMessage(
                      file, file.getParent().getFileName().toString().startsWith("spam")))
          .toList();
    }
  }

  /** The message as it follows DATA: no mbox separator, CRLF, dot-stuffed (RFC 5321 4.5.2). */
  byte[] smtpData() throws IOException {
    String text = Files.readString(file, ISO_8859_1);
    return text.lines()
        .skip(text.startsWith("From ") ? 1 : 0)
        .map(line -> (line.startsWith(".") ? "." : "") + line + "\r\n")
        .collect(Collectors.joining())
        .getBytes(ISO_8859_1);
  }
}
