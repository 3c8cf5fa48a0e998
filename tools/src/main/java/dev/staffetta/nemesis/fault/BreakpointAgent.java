package dev.staffetta.nemesis.fault;

import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * The Java agent that holds a node's thread at a {@link Step} for as long as a file exists. {@link
 * Breakpoints} is its other end.
 */
public final class BreakpointAgent implements ClassFileTransformer {
  private static final int POLL_MILLIS = 5;

  /** Written once, before the node starts. */
  private static volatile Path directory = Path.of("");

  private BreakpointAgent() {}

  /** Called by the JVM before the product starts. */
  public static void premain(String argument, Instrumentation instrumentation) {
    directory = Path.of(argument);
    // Loads the enums now: a transformer must not load classes that it is itself called for.
    var unused = Step.all();
    instrumentation.addTransformer(new BreakpointAgent());
  }

  static Path armedFile(Path directory, String step, long pid) {
    return directory.resolve(step + "-" + pid + ".armed");
  }

  static Path reachedFile(Path directory, String step, long pid) {
    return directory.resolve(step + "-" + pid + ".reached");
  }

  /** Called before a step's method is. */
  public static void reach(String step) throws IOException {
    long pid = ProcessHandle.current().pid();
    Path armed = armedFile(directory, step, pid);
    if (!Files.exists(armed)) {
      return;
    }
    new FileOutputStream(reachedFile(directory, step, pid).toFile()).close();
    try {
      while (Files.exists(armed)) {
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns null for a class that stays unchanged. */
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    if (name == null
        || !(name.startsWith("dev/staffetta/") || name.startsWith("org/apache/ratis/server/"))) {
      return null;
    }
    byte[] changed = null;
    for (Step step : Step.all()) {
      if (step.className().equals(name.replace('/', '.'))) {
        ClassReader reader = new ClassReader(changed == null ? bytes : changed);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        reader.accept(new Inserter(writer, step), 0);
        changed = writer.toByteArray();
      }
    }
    return changed;
  }

  /** Puts a call of {@link #reach} before each call of a step's method in a class. */
  static final class Inserter extends ClassVisitor {
    private final Step step;
    private int insertions;

    Inserter(ClassVisitor next, Step step) {
      super(Opcodes.ASM9, next);
      this.step = step;
    }

    int insertions() {
      return insertions;
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      return new Calls(super.visitMethod(access, name, descriptor, signature, exceptions));
    }

    /** One method's code. */
    final class Calls extends MethodVisitor {
      Calls(MethodVisitor next) {
        super(Opcodes.ASM9, next);
      }

      @Override
      public void visitMethodInsn(
          int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (name.equals(step.method())) {
          insertions++;
          super.visitLdcInsn(step.name());
          super.visitMethodInsn(
              Opcodes.INVOKESTATIC,
              BreakpointAgent.class.getName().replace('.', '/'),
              "reach",
              "(Ljava/lang/String;)V",
              false);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }
  }
}
