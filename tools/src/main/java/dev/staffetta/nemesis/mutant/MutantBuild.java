package dev.staffetta.nemesis.mutant;

import dev.staffetta.process.AgentJar;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles a mutant and packs the agent. */
public final class MutantBuild {
  private MutantBuild() {}

  /**
   * Builds a mutant.
   *
   * @param root the source tree, already packaged
   * @param directory for the build output
   * @return the JVM option that loads the mutant into a node
   */
  public static String javaOption(Mutant mutant, Path root, Path directory) throws IOException {
    Path classes = Files.createDirectories(directory.resolve("mutant"));
    List<Path> sources = new ArrayList<>();
    for (Mutant.Change change : mutant.changes()) {
      Path original = root.resolve(change.file());
      Path source = classes.resolve(original.getFileName().toString());
      sources.add(Files.writeString(source, change.in(Files.readString(original))));
    }
    compile(sources, classes, root.resolve("node/target/staffetta/lib"));
    Path agent = directory.resolve("agent.jar");
    AgentJar.pack(agent, ClassSwapAgent.class);
    return "-javaagent:" + agent + "=" + classes;
  }

  private static void compile(List<Path> sources, Path classes, Path libraries) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
        Stream<Path> jars = Files.list(libraries)) {
      String path = jars.map(Path::toString).collect(Collectors.joining(":"));
      List<String> options =
          List.of(
              "-proc:none", "-nowarn", "--release", "17", "-cp", path, "-d", classes.toString());
      boolean isDone =
          compiler
              .getTask(said, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
              .call();
      if (!isDone) {
        throw new IOException("the mutant " + sources + " does not compile:\n" + said);
      }
    }
  }
}
