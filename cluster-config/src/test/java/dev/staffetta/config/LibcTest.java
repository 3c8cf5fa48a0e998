package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibcTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "/lib/ld-musl-x86_64.so.1, true",
    "/lib/ld-musl-aarch64.so.1 (deleted), true",
    "/lib/libc.musl-x86_64.so.1, true",
    "/usr/lib/x86_64-linux-musl/libc.so, true",
    "/usr/lib/musl/lib/libc.so, true",
    "/usr/lib/x86_64-linux-gnu/libc.so.6, false",
    "/home/musl/jdk/lib/libjava.so, false"
  })
  void muslIsRecognizedByTheMappedFiles(String file, boolean isMusl) throws IOException {
    String mapping = "7f3a1c000000-7f3a1c04c000 r-xp 00014000 fe:01 1311     ";
    Path map = directory.resolve("maps");
    Files.writeString(
        map, mapping + "/srv/caffè\n" + mapping + file + "\n", StandardCharsets.ISO_8859_1);

    assertThat(Libc.isMuslMapped(map)).isEqualTo(isMusl);
  }

  @Test
  void aSystemWithoutProcIsNotMusl() {
    assertThat(Libc.isMuslMapped(directory.resolve("missing"))).isFalse();
  }
}
