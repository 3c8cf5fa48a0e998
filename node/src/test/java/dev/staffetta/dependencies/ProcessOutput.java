package dev.staffetta.dependencies;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs a short command that must succeed. */
final class ProcessOutput {
  private ProcessOutput() {}

  /** Returns its standard output and standard error. */
  static String of(ProcessBuilder command) throws IOException, InterruptedException {
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("exit code after: %s", output).isZero();
    return output;
  }
}
