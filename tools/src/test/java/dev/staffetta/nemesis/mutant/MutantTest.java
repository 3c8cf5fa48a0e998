package dev.staffetta.nemesis.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MutantTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** Otherwise a refactoring could break a mutant unnoticed until its next run. */
  @ParameterizedTest
  @EnumSource
  void everyMutantCompiles(Mutant mutant, @TempDir Path classes) throws IOException {
    MutantBuild.compile(mutant, ROOT, System.getProperty("java.class.path"), classes);

    assertThat(classes).isDirectoryRecursivelyContaining("glob:**.class");
  }
}
