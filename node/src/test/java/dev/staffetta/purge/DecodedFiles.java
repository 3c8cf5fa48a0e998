package dev.staffetta.purge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.github.luben.zstd.ZstdInputStream;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.BackupSecret;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.proto.TablePage;
import dev.staffetta.backup.proto.TableRow;
import dev.staffetta.backup.storage.ObjectStorage;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.leveldb.LevelDbFileDecoder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of a data directory or a backup, as somebody who knows the formats would read them.
 * LevelDB's tables and logs are decoded, and so is every Zstandard frame, wherever it is: volumes
 * and the Raft log have them. The search index is not compressed.
 *
 * @param texts by file; each byte is one character
 */
public record DecodedFiles(Map<String, String> texts) {
  /** An Argon2 hash, up to the end of its salt. */
  public static final Pattern PASSWORD_HASH =
      Pattern.compile("\\$argon2id\\$v=19\\$m=\\d+,t=\\d+,p=\\d+\\$[A-Za-z0-9+/]{22}\\$");

  private static final String ZSTD_MAGIC =
      new String(new byte[] {0x28, (byte) 0xB5, 0x2F, (byte) 0xFD}, ISO_8859_1);
  private static final int MAX_ATTEMPTS = 10;

  /** Reads every file below a directory, again if a running node replaces one meanwhile. */
  public static DecodedFiles of(Path directory) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try (Stream<Path> files = Files.walk(directory)) {
        Map<String, String> texts = new TreeMap<>();
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          texts.put(directory.relativize(file).toString(), decode(file));
        }
        return new DecodedFiles(texts);
      } catch (NoSuchFileException
          | FileNotFoundException
          | UncheckedIOException
          | DamagedReplicaException changed) {
        if (attempt == MAX_ATTEMPTS) {
          throw changed;
        }
      }
    }
  }

  /** Decrypts the tables and messages of every backup in a directory. */
  public static DecodedFiles ofBackup(Path directory, Path keyFile) {
    Map<String, String> texts = new TreeMap<>();
    try (ObjectStorage storage = ObjectStorage.ofDirectory(directory)) {
      Repository repository = Repository.open(storage, BackupSecret.ofKeyFile(keyFile));
      try (PackReader packs = new PackReader(repository)) {
        for (BackupId id : repository.backups()) {
          List<PageRef> partitions = repository.manifest(id).getPartitionsList();
          for (int i = 0; i < partitions.size(); i++) {
            PartitionIndex index = packs.readPage(partitions.get(i), PartitionIndex.parser());
            texts.put(id + "/partition " + i, decode(packs, index));
          }
        }
      }
    }
    return new DecodedFiles(texts);
  }

  /** The files that contain an ASCII text, also in upper case, to which the search index folds. */
  public List<String> containing(String marker) {
    String folded = marker.toUpperCase(Locale.ROOT);
    return texts.keySet().stream()
        .filter(file -> texts.get(file).contains(marker) || texts.get(file).contains(folded))
        .toList();
  }

  /** All distinct matches in all files. */
  public Set<String> matches(Pattern pattern) {
    return texts.values().stream()
        .flatMap(text -> pattern.matcher(text).results())
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }

  private static String decode(Path file) throws IOException {
    String name = file.getFileName().toString();
    StringBuilder text = new StringBuilder(withFrames(Files.readAllBytes(file)));
    if (name.matches("\\d+\\.(ldb|sst)")) {
      text.append(withFrames(LevelDbFileDecoder.table(file)));
    } else if (name.matches("\\d+\\.log|MANIFEST-\\d+")) {
      text.append(withFrames(LevelDbFileDecoder.log(file)));
    }
    return text.toString();
  }

  static String withFrames(byte[] bytes) {
    String raw = new String(bytes, ISO_8859_1);
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (int at = raw.indexOf(ZSTD_MAGIC); at >= 0; at = raw.indexOf(ZSTD_MAGIC, at + 1)) {
      try (InputStream frame =
          new ZstdInputStream(new ByteArrayInputStream(bytes, at, bytes.length - at))) {
        frame.transferTo(frames);
      } catch (IOException endOfFrame) {
        frames.write('\n');
      }
    }
    return raw + frames.toString(ISO_8859_1);
  }

  private static String decode(PackReader packs, PartitionIndex index) {
    StringBuilder text = new StringBuilder();
    for (List<PageRef> table : List.of(index.getRecordsList(), index.getMailboxesList())) {
      rows(packs, table).forEach(row -> text.append(withFrames(row.toByteArray())));
    }
    for (TableRow row : rows(packs, index.getContentsList())) {
      packs
          .frames(Protos.content(row).getLocation(), row.getKey())
          .forEachRemaining(frame -> text.append(frame.toString(ISO_8859_1)));
    }
    return text.toString();
  }

  private static List<TableRow> rows(PackReader packs, List<PageRef> pages) {
    return pages.stream()
        .flatMap(page -> packs.readPage(page, TablePage.parser()).getRowsList().stream())
        .toList();
  }
}
