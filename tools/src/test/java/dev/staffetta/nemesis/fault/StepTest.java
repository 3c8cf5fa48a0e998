package dev.staffetta.nemesis.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

class StepTest {
  /** Otherwise a rename would only show as a timeout in a nemesis run. */
  @ParameterizedTest
  @MethodSource("dev.staffetta.nemesis.fault.Step#all")
  void eachStepMatchesExactlyOneCallInProductionCode(Step step) throws IOException {
    BreakpointAgent.Inserter inserter = new BreakpointAgent.Inserter(new ClassWriter(0), step);

    new ClassReader(step.className()).accept(inserter, 0);

    assertThat(inserter.insertions()).isOne();
  }
}
