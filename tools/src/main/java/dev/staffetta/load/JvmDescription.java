package dev.staffetta.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Describes how a running JVM compiles and loads its code. */
public final class JvmDescription {
  private static final Pattern COMPILER_OPTION = Pattern.compile("-XX:.*(Tier|Compil|AOT).*");
  private static final Pattern C1_ONLY = Pattern.compile("-XX:TieredStopAtLevel=[1-3]");

  private JvmDescription() {}

  /** Such as {@code JIT, C1 and C2 (optimizing); with a class data archive}. */
  public static String of(long pid) throws IOException {
    Path process = Path.of("/proc", Long.toString(pid));
    List<String> options =
        Pattern.compile("\0")
            .splitAsStream(Files.readString(process.resolve("cmdline")))
            .filter(COMPILER_OPTION.asMatchPredicate())
            .toList();
    boolean isC1Only =
        options.stream()
            .filter(option -> option.startsWith("-XX:TieredStopAtLevel="))
            .reduce((earlier, later) -> later)
            .filter(C1_ONLY.asMatchPredicate())
            .isPresent();
    // The JVM ignores an archive that does not match its jars, so only the mapping tells.
    boolean hasArchive =
        Files.readAllLines(process.resolve("maps")).stream()
            .anyMatch(line -> line.contains("/classes-") || line.endsWith(".aot"));
    return (isC1Only
            ? "JIT, C1 only (the optimizing compiler is OFF)"
            : "JIT, C1 and C2 (optimizing)")
        + (options.isEmpty() ? "" : ", " + String.join(" ", options))
        + (hasArchive ? "; with" : "; without")
        + " a class data archive";
  }
}
