package dev.staffetta.nemesis;

import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The release before this version, from which a cluster is upgraded: made from its commit, which
 * {@code node/src/test/released/before} names.
 */
public final class PreviousRelease {
  private static final String COMMIT = "node/src/test/released/before";

  /** The last release with nine partitions and with message bodies in LevelDB. */
  public static final String BEFORE_VOLUMES = "6960ab2423e2faf667d263a0e7a38e24ab5e1b1c";

  private PreviousRelease() {}

  /**
   * Builds the release if necessary, and returns its checkout. {@code STAFFETTA_PREVIOUS_RELEASE}
   * may name a built checkout or an unpacked distribution instead.
   */
  public static Path build(Consumer<String> out) throws IOException, InterruptedException {
    String given = System.getenv().getOrDefault("STAFFETTA_PREVIOUS_RELEASE", "");
    if (!given.isEmpty()) {
      out.accept("the release before is in " + given);
      return Path.of(given).toAbsolutePath();
    }
    return build(Files.readString(ServerProcess.repository().resolve(COMMIT)).strip(), out);
  }

  /** Builds the release of a given commit. */
  public static Path build(String commit, Consumer<String> out)
      throws IOException, InterruptedException {
    Path repository = ServerProcess.repository();
    Path checkout = repository.resolve("node/target/released").resolve(commit);
    if (!Files.exists(checkout)) {
      run(repository, "git", "worktree", "prune");
      run(repository, "git", "worktree", "add", "--detach", checkout.toString(), commit);
    }
    out.accept("the release before is " + commit + "; it is built where it has not been yet");
    // The launcher builds what is missing.
    run(checkout, "node/bin/staffetta", "--version");
    return checkout;
  }

  private static void run(Path where, String... command) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(where.toFile()).redirectErrorStream(true);
    builder.environment().remove("STAFFETTA_BUILD");
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed:\n" + output);
    }
  }
}
