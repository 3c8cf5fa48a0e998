package dev.staffetta.store.leveldb;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads all that LevelDB's files hold, also the versions and deletions that its API hides. */
public final class LevelDbFileDecoder {
  private LevelDbFileDecoder() {}

  /** The keys and values of a table, uncompressed. */
  public static byte[] table(Path file) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (TableReader table = new TableReader(file)) {
      for (Optional<TableReader.Entry> at = table.next(); at.isPresent(); at = table.next()) {
        all.writeBytes(LevelDbFormat.copyOf(at.get().key()));
        at.get().value().map(LevelDbFormat::copyOf).ifPresent(all::writeBytes);
      }
    }
    return all.toByteArray();
  }

  /** The records of a write-ahead log or a manifest, joined across its blocks. */
  public static byte[] log(Path file) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (LevelDbLogReader log = new LevelDbLogReader(file)) {
      for (Optional<byte[]> record = log.next(); record.isPresent(); record = log.next()) {
        all.writeBytes(record.get());
      }
    }
    return all.toByteArray();
  }
}
