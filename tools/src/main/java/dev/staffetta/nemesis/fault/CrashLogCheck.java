package dev.staffetta.nemesis.fault;

import dev.staffetta.nemesis.history.Violation;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Searches the nodes' logs for crashed actors and programming errors. Supervision and retries hide
 * these from the clients, so the history does not show them.
 */
public final class CrashLogCheck {
  private static final String PROMISE = "no hidden crashes";
  private static final int MAX_REPORTED_PER_LOG = 5;
  private static final Pattern LOG_NAME = Pattern.compile("node\\d+\\.out");

  /** A scenario with several clusters has a subdirectory for each. */
  private static final int MAX_LOG_DEPTH = 2;

  /** Logged for a classic actor, such as a shard region, and for a supervised typed actor. */
  private static final Pattern ACTOR_FAILURE =
      Pattern.compile(" ERROR \\S*OneForOneStrategy |Supervisor \\w+ saw failure");

  /**
   * An entity stops by design when it cannot write, as on a full disk, or read a damaged replica.
   * {@link StoreAudit} reports damage that was not injected.
   */
  private static final Pattern STORE_FAILURE =
      Pattern.compile("saw failure: (Failed to persist event|.*\\.DamagedReplicaException: )");

  /** Pekko cannot start a singleton if the node is marked down at that moment. */
  private static final String MARKED_DOWN = "Cluster node must not be terminated";

  /** A node that was marked down has completed a rejoin or a restart. */
  private static final Pattern IN_SERVICE = Pattern.compile(" (has rejoined|is up) after \\d+ ms");

  /** Errors that none of the injected faults justifies. */
  private static final Pattern UNEXPECTED_ERROR =
      Pattern.compile(
          "(NullPointer|IndexOutOfBounds|ClassCast|ConcurrentModification|NegativeArraySize"
              + "|Arithmetic)Exception"
              + "|(Assertion|StackOverflow|OutOfMemory|NoSuchMethod|NoClassDefFound|Match)Error"
              + "| ERROR .* ([Ii]nternal error|a bug in )"
              + "|cannot rejoin: |invariant violated"
              + "|A fatal error has been detected by the Java Runtime");

  private CrashLogCheck() {}

  /** Checks all nodes that ran in a directory. They must have stopped. */
  public static List<Violation> run(Path directory) throws IOException {
    List<Violation> violations = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory, MAX_LOG_DEPTH)) {
      for (Path log : files.filter(CrashLogCheck::isNodeLog).sorted().toList()) {
        violations.addAll(check(log));
      }
    }
    return violations;
  }

  private static boolean isNodeLog(Path file) {
    return LOG_NAME.matcher(file.getFileName().toString()).matches();
  }

  private static List<Violation> check(Path log) throws IOException {
    List<Violation> violations = new ArrayList<>();
    List<Violation> untilInService = new ArrayList<>();
    // A killed node may have written only part of a UTF-8 sequence.
    try (BufferedReader lines = Files.newBufferedReader(log, StandardCharsets.ISO_8859_1)) {
      for (int number = 1; violations.size() < MAX_REPORTED_PER_LOG; number++) {
        String line = lines.readLine();
        if (line == null) {
          break;
        }
        if (isCrash(line)) {
          List<Violation> found = line.endsWith(MARKED_DOWN) ? untilInService : violations;
          found.add(new Violation(PROMISE, log + ":" + number + ": " + line, List.of()));
        } else if (IN_SERVICE.matcher(line).find()) {
          untilInService.clear();
        }
      }
    }
    untilInService.stream().findFirst().ifPresent(violations::add);
    return violations;
  }

  private static boolean isCrash(String line) {
    return UNEXPECTED_ERROR.matcher(line).find()
        || (ACTOR_FAILURE.matcher(line).find() && !STORE_FAILURE.matcher(line).find());
  }
}
