package dev.staffetta.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads a passphrase, key or credentials file the same way whichever editor saved it. */
public final class SecretFile {
  private static final int MAX_BYTES = 64 << 10;
  private static final byte[] UTF_8_BOM = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

  private SecretFile() {}

  /** The bytes without a byte order mark and final line breaks; UTF-16 becomes UTF-8. */
  public static byte[] read(Path file) {
    byte[] bytes;
    try (InputStream input = Files.newInputStream(file)) {
      bytes = input.readNBytes(MAX_BYTES + 1);
    } catch (IOException e) {
      throw BackupException.cannot("read " + file, e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new BackupException(file + " is larger than 64 KiB, so it is not a file with a secret");
    }
    if (startsWith(bytes, (byte) 0xFF, (byte) 0xFE)
        || startsWith(bytes, (byte) 0xFE, (byte) 0xFF)) {
      bytes = new String(bytes, StandardCharsets.UTF_16).getBytes(UTF_8);
    }
    int start = startsWith(bytes, UTF_8_BOM) ? UTF_8_BOM.length : 0;
    int end = bytes.length;
    while (end > start && (bytes[end - 1] == '\n' || bytes[end - 1] == '\r')) {
      end--;
    }
    return Arrays.copyOfRange(bytes, start, end);
  }

  private static boolean startsWith(byte[] bytes, byte... prefix) {
    return Arrays.equals(bytes, 0, Math.min(bytes.length, prefix.length), prefix, 0, prefix.length);
  }
}
