package dev.staffetta.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.load.Benchmark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The tools delete their data directory, so it must not contain anybody's files. */
class DirectoryOptionTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(classes = {NemesisCommand.class, Benchmark.class})
  void refusesAFileAndADirectoryThatIsInUse(Class<?> tool) throws IOException {
    Path file = Files.writeString(directory.resolve(".profile"), "mine");

    assertThatThrownBy(() -> parse(tool, directory))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(directory + " is not empty");
    assertThatThrownBy(() -> parse(tool, file))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(file + " is not a directory");
  }

  @ParameterizedTest
  @ValueSource(classes = {NemesisCommand.class, Benchmark.class})
  void acceptsAnEmptyOrNewDirectory(Class<?> tool) throws IOException {
    Path empty = Files.createDirectory(directory.resolve("empty")).toRealPath();
    Path link = Files.createSymbolicLink(directory.resolve("link"), empty);

    assertThat(parse(tool, empty)).isEqualTo(empty);
    assertThat(parse(tool, link)).isEqualTo(empty);
    assertThat(parse(tool, directory.resolve("new"))).isEqualTo(directory.resolve("new"));
  }

  private static Path parse(Class<?> tool, Path value) {
    return new CommandLine(tool)
        .parseArgs("--directory", value.toString())
        .matchedOption("--directory")
        .getValue();
  }
}
