package dev.staffetta.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A new kind of store key must say where a restore puts it. */
class RecordKindTest {
  /** A row of a table of keys in a class comment, or a constant of one byte. */
  private static final Pattern PREFIX =
      Pattern.compile(
          "(?m)^ \\* ([0-9a-fA-F]{2})(?:,|  )|static final (?:byte|byte\\[\\]|String) \\w+ =[^;\"]*?0x([0-9a-fA-F]{2})[)}]?;");

  @Test
  void everyKeyPrefixInTheSourcesIsListed() throws IOException {
    Map<Integer, String> used = new TreeMap<>();
    for (String module : List.of("mailbox-actors", "node")) {
      try (Stream<Path> files =
          Files.walk(ServerProcess.repository().resolve(module + "/src/main/java"))) {
        for (Path file : files.filter(RecordKindTest::mayDefineKeys).toList()) {
          PREFIX
              .matcher(Files.readString(file))
              .results()
              .map(found -> Objects.requireNonNullElse(found.group(1), found.group(2)))
              .forEach(
                  hex -> used.put(Integer.parseInt(hex, 16), hex + " in " + file.getFileName()));
        }
      }
    }
    assertThat(used)
        .as("the search finds the keys of each style")
        .containsKeys(0x10, 0x45, 0x62, 0x63, 0xB0);
    used.keySet().removeIf(prefix -> RecordKind.of(prefix).isPresent());
    assertThat(used.values()).as("key prefixes that RecordKind lacks").isEmpty();
  }

  /** The store's own files have other byte formats, and all its keys are in one class. */
  private static boolean mayDefineKeys(Path file) {
    String path = file.toString();
    return path.endsWith("/StoreKeys.java")
        || (path.endsWith(".java")
            && !path.contains("/dev/staffetta/store/")
            && !path.contains("/backup/storage/"));
  }
}
