package dev.staffetta.nemesis.mutant;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MutantTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** Otherwise a refactoring could break a mutant unnoticed until its next run. */
  @ParameterizedTest
  @EnumSource
  void everyMutationAppliesToItsSourceFile(Mutant mutant) {
    for (Mutant.Change change : mutant.changes()) {
      assertThatCode(() -> change.in(Files.readString(ROOT.resolve(change.file()))))
          .as(change.file())
          .doesNotThrowAnyException();
    }
  }
}
