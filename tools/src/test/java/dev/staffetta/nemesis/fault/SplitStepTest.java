package dev.staffetta.nemesis.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

class SplitStepTest {
  /** Otherwise a rename would only show as a timeout in a nemesis run. */
  @ParameterizedTest
  @EnumSource
  void eachStepMatchesExactlyOneCallInProductionCode(SplitStep step) throws IOException {
    BreakpointAgent.Inserter inserter = new BreakpointAgent.Inserter(new ClassWriter(0), step);

    new ClassReader(step.className()).accept(inserter, 0);

    assertThat(inserter.insertions()).isOne();
  }
}
