package dev.staffetta.nemesis.mutant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;

/** A Java agent that replaces product classes with those found in a directory. */
public final class ClassSwapAgent implements ClassFileTransformer {
  private final Path classes;

  private ClassSwapAgent(Path classes) {
    this.classes = classes;
  }

  /** Called by the JVM before the product starts. */
  public static void premain(String directory, Instrumentation instrumentation) {
    instrumentation.addTransformer(new ClassSwapAgent(Path.of(directory)));
  }

  /** Returns null for a class that stays unchanged. */
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    Path file = classes.resolve(name + ".class");
    try {
      return Files.exists(file) ? Files.readAllBytes(file) : null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
