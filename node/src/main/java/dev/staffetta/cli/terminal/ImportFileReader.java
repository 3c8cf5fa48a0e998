package dev.staffetta.cli.terminal;

import dev.staffetta.cli.client.CommandFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens a text file as people and spreadsheets save it: in UTF-8, or in UTF-16, which is detected
 * by its byte order mark or by every other byte being zero. Other encodings cannot be detected.
 */
public final class ImportFileReader {
  /** The number of leading bytes from which the encoding is detected. */
  private static final int SNIFF_LENGTH = 4_096;

  private ImportFileReader() {}

  /**
   * Opens a CSV file after checking that all of it can be decoded.
   *
   * @param encoding the file's encoding; empty to detect it
   */
  public static BufferedReader open(Path file, Optional<Charset> encoding)
      throws IOException, CommandFailedException {
    return open(file, encoding, "'CSV UTF-8'");
  }

  /**
   * Opens a text file after checking that all of it can be decoded.
   *
   * @param format the format that the error message recommends saving the file in
   */
  public static BufferedReader open(Path file, Optional<Charset> encoding, String format)
      throws IOException, CommandFailedException {
    byte[] beginning;
    try (InputStream bytes = Files.newInputStream(file)) {
      beginning = bytes.readNBytes(SNIFF_LENGTH);
    }
    Charset charset = encoding.orElse(encodingOf(beginning));
    requireReadable(file, charset, format);
    return Files.newBufferedReader(file, charset);
  }

  /**
   * Checks that the whole file can be decoded. Streams it, since it may be larger than the heap.
   */
  private static void requireReadable(Path file, Charset charset, String format)
      throws IOException, CommandFailedException {
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer bytes = ByteBuffer.allocate(SNIFF_LENGTH);
    CharBuffer text = CharBuffer.allocate(SNIFF_LENGTH);
    long line = 1;
    try (ReadableByteChannel input = Files.newByteChannel(file)) {
      while (true) {
        boolean isEnd = input.read(bytes) < 0;
        CoderResult result = decoder.decode(bytes.flip(), text, isEnd);
        bytes.compact();
        line += text.flip().chars().filter(c -> c == '\n').count();
        text.clear();
        if (result.isError()) {
          throw new CommandFailedException(
              ("%s:%d: not valid %s; save the file as %s, or specify its encoding, such"
                      + " as --encoding windows-1252")
                  .formatted(file, line, charset, format));
        }
        if (isEnd && result.isUnderflow()) {
          return;
        }
      }
    }
  }

  private static Charset encodingOf(byte[] beginning) {
    int[] zeros = new int[2];
    int length = Math.min(beginning.length, SNIFF_LENGTH);
    for (int i = 0; i < length; i++) {
      if (beginning[i] == 0) {
        zeros[i % 2]++;
      }
    }
    int threshold = length / 8;
    if (startsWith(beginning, 0xFF, 0xFE) || (zeros[1] > threshold && zeros[0] == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if (startsWith(beginning, 0xFE, 0xFF) || (zeros[0] > threshold && zeros[1] == 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  private static boolean startsWith(byte[] bytes, int first, int second) {
    return bytes.length >= 2 && (bytes[0] & 0xFF) == first && (bytes[1] & 0xFF) == second;
  }
}
