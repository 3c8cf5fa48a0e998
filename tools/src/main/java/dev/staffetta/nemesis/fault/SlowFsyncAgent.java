package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.time.Duration;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A Java agent that delays a node's fsyncs by the time given in a control file. LevelDB's native
 * code is not affected.
 */
public final class SlowFsyncAgent implements ClassFileTransformer {
  private static final String FILE_CHANNEL = "java/nio/channels/FileChannel";
  private static final int LOOK_MILLIS = 5;

  /** The control file with the fsync delay in milliseconds; a negative value makes fsync fail. */
  private static volatile Path order = Path.of("");

  private SlowFsyncAgent() {}

  /** The control file of a process. */
  static Path order(Path directory, long pid) {
    return directory.resolve("slow-" + pid);
  }

  /** Called by the JVM before the product starts. */
  public static void premain(String directory, Instrumentation instrumentation) {
    order = order(Path.of(directory), ProcessHandle.current().pid());
    instrumentation.addTransformer(new SlowFsyncAgent());
  }

  /** Called in place of a force. */
  public static void force(FileChannel channel, boolean metadata) throws IOException {
    hold();
    channel.force(metadata);
  }

  private static void hold() throws IOException {
    long began = System.nanoTime();
    if (ordered().isNegative()) {
      throw new IOException("Input/output error");
    }
    try {
      while (System.nanoTime() - began < ordered().toNanos()) {
        Thread.sleep(LOOK_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Duration ordered() throws IOException {
    if (!Files.exists(order)) {
      return Duration.ZERO;
    }
    try {
      return Duration.ofMillis(Long.parseLong(Files.readString(order)));
    } catch (NoSuchFileException endedJustNow) {
      return Duration.ZERO;
    }
  }

  /** Returns null for a class that stays unchanged. */
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    if (loader == null || !new String(bytes, StandardCharsets.ISO_8859_1).contains(FILE_CHANNEL)) {
      return null;
    }
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, 0);
    reader.accept(new Forces(writer), 0);
    return writer.toByteArray();
  }

  /** Redirects each call of {@code force} to this agent. */
  static final class Forces extends ClassVisitor {
    Forces(ClassVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      return new Held(super.visitMethod(access, name, descriptor, signature, exceptions));
    }
  }

  static final class Held extends MethodVisitor {
    Held(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.equals(FILE_CHANNEL) && name.equals("force")) {
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC,
            SlowFsyncAgent.class.getName().replace('.', '/'),
            "force",
            "(L" + FILE_CHANNEL + ";Z)V",
            false);
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }
  }
}
