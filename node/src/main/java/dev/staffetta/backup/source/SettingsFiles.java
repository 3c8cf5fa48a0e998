package dev.staffetta.backup.source;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.proto.SavedFile;
import dev.staffetta.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the files that a node needs beside its store: settings, certificates, keys, tokens. */
final class SettingsFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsFiles.class);
  private static final long MAX_FILE_BYTES = 1 << 20;

  private SettingsFiles() {}

  static List<SavedFile> read(Settings settings) {
    Path data = settings.node().dataDirectory().toAbsolutePath().normalize();
    Path node = data.resolve(settings.node().name());
    Set<Path> paths = new LinkedHashSet<>(settings.backup().settingsFiles());
    Stream.of("staffetta.conf", "cluster-key").map(data::resolve).forEach(paths::add);
    Stream.of(settings.admin().tokenFile(), settings.admin().metrics().tokenFile())
        .map(data::resolve)
        .forEach(paths::add);
    Stream.of("tls.crt", "tls.key").map(node::resolve).forEach(paths::add);
    List<SavedFile> files = new ArrayList<>();
    for (Path path : paths) {
      try {
        if (Files.isRegularFile(path) && Files.size(path) <= MAX_FILE_BYTES) {
          files.add(
              SavedFile.newBuilder()
                  .setPath(path.toString())
                  .setContent(ByteString.copyFrom(Files.readAllBytes(path)))
                  .setInDataDirectory(data.equals(path.getParent()))
                  .build());
        }
      } catch (IOException e) {
        LOG.warn("{} is left out of the backup: {}", path, e.toString());
      }
    }
    return files;
  }
}
