package dev.staffetta.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The entry points of {@code node/bin/fuzz} and of Jazzer, which finds them by their names. */
public final class Fuzzer {
  private static final int INSTRUMENTATION_SLOWDOWN = 3;

  /** Larger inputs of the corpus are only replayed: mutating them would take most of a run. */
  private static final int MAX_SEED_SIZE_IN_BYTES = 16 * 1024;

  private static Oracle oracle;

  private Fuzzer() {}

  /** Writes the corpus and the dictionary of a target, the first argument, into a directory. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[1]);
    Path corpus = Files.createDirectories(directory.resolve("corpus"));
    for (Map.Entry<String, byte[]> input : Targets.corpus(arguments[0]).entrySet()) {
      if (Repetitions.expand(input.getValue()).size() <= MAX_SEED_SIZE_IN_BYTES) {
        Files.write(corpus.resolve(input.getKey()), input.getValue());
      }
    }
    Files.write(directory.resolve("dictionary"), Targets.dictionary(arguments[0]));
  }

  /** Selects the target that the first argument names. */
  public static void fuzzerInitialize(String[] arguments) {
    oracle = new Oracle(Targets.named(arguments[0]), INSTRUMENTATION_SLOWDOWN);
  }

  /** Throws if the input is a finding. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    oracle.check(input);
  }
}
