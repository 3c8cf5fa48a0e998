package dev.staffetta.nemesis.mutant;

import dev.staffetta.process.AgentJar;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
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
    return javaOption(patch(mutant, root, Files.createDirectories(directory)), root, directory);
  }

  /** The same for any changed copies of the product's sources. */
  public static String javaOption(List<Path> sources, Path root, Path directory)
      throws IOException {
    Path classes = Files.createDirectories(directory.resolve("mutant"));
    try (Stream<Path> jars = Files.list(root.resolve("node/target/staffetta/lib"))) {
      compile(sources, jars.map(Path::toString).collect(Collectors.joining(":")), classes);
    }
    Path agent = directory.resolve("agent.jar");
    AgentJar.pack(agent, ClassSwapAgent.class);
    // The agent's jar is on the class path, and supplies the classes that the product lacks.
    try (FileSystem jar = FileSystems.newFileSystem(agent);
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path entry = jar.getPath("/" + classes.relativize(file));
        Files.createDirectories(entry.getParent());
        Files.copy(file, entry);
      }
    }
    return "-javaagent:" + agent + "=" + classes;
  }

  /** Writes the patched sources and their classes into the directory {@code classes}. */
  static void compile(Mutant mutant, Path root, String classPath, Path classes) throws IOException {
    compile(patch(mutant, root, classes), classPath, classes);
  }

  private static List<Path> patch(Mutant mutant, Path root, Path directory) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Mutant.Change change : mutant.changes()) {
      Path original = root.resolve(change.file());
      Path source = directory.resolve(original.getFileName().toString());
      sources.add(Files.writeString(source, change.in(Files.readString(original))));
    }
    return sources;
  }

  private static void compile(List<Path> sources, String classPath, Path classes)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      List<String> options =
          List.of(
              "-proc:none",
              "-nowarn",
              "-parameters",
              "--release",
              "17",
              "-cp",
              classPath,
              "-d",
              classes.toString());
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
