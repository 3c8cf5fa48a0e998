package dev.staffetta.nemesis.fault;

import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.ProtectionDomain;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A Java agent that delays a node's fsyncs by the time given in a control file. LevelDB's native
 * code is not affected. It also records how much of each volume and Raft log was synced, for {@link
 * VolumeFaults}.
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
    instrumentation.redefineModule(
        Object.class.getModule(),
        Set.of(),
        Map.of(),
        Map.of("sun.nio.ch", Set.of(SlowFsyncAgent.class.getModule())),
        Set.of(),
        Map.of());
    instrumentation.addTransformer(new SlowFsyncAgent());
  }

  /**
   * Lines of a length and an {@link #identity}: so much of that volume is durable. All processes
   * append.
   */
  static Path volumeLedger(Path directory) {
    return directory.resolve("forced-volumes");
  }

  /** The ledger file for the Raft logs of one process. */
  static Path logLedger(Path directory, long pid) {
    return directory.resolve("forced-logs-" + pid);
  }

  /** Names a volume, and is the same for all hard links to it, which a split makes. */
  static String identity(Path volume) throws IOException {
    try {
      return Files.readAttributes(volume, BasicFileAttributes.class).fileKey()
          + "-"
          + volume.getFileName();
    } catch (NoSuchFileException deleted) {
      return volume.toString();
    }
  }

  /** Called in place of a force. */
  public static void force(FileChannel channel, boolean metadata) throws IOException {
    String path = pathOf(channel);
    long size = path.endsWith(".vol") ? channel.size() : -1;
    String volume = size >= 0 ? identity(Path.of(path)) : "";
    hold();
    channel.force(metadata);
    if (size >= 0) {
      record(volumeLedger(order.getParent()), size, volume);
    }
  }

  /** Called in place of a force by the writer of a Raft log, whose file is preallocated. */
  public static void forceLog(FileChannel channel, boolean metadata) throws IOException {
    long position = channel.position();
    hold();
    channel.force(metadata);
    record(logLedger(order.getParent(), ProcessHandle.current().pid()), position, pathOf(channel));
  }

  private static String pathOf(FileChannel channel) {
    try {
      Field path = channel.getClass().getDeclaredField("path");
      path.setAccessible(true);
      return String.valueOf(path.get(channel));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this JDK's file channels do not have their path", e);
    }
  }

  private static void record(Path ledger, long length, String path) throws IOException {
    try (FileOutputStream out = new FileOutputStream(ledger.toFile(), true)) {
      out.write((length + " " + path + "\n").getBytes(StandardCharsets.UTF_8));
    }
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
    reader.accept(
        new Forces(writer, name.endsWith("/BufferedWriteChannel") ? "forceLog" : "force"), 0);
    return writer.toByteArray();
  }

  /** Redirects each call of {@code force} to this agent. */
  static final class Forces extends ClassVisitor {
    private final String replacement;

    Forces(ClassVisitor next, String replacement) {
      super(Opcodes.ASM9, next);
      this.replacement = replacement;
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      return new Held(
          super.visitMethod(access, name, descriptor, signature, exceptions), replacement);
    }
  }

  static final class Held extends MethodVisitor {
    private final String replacement;

    Held(MethodVisitor next, String replacement) {
      super(Opcodes.ASM9, next);
      this.replacement = replacement;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.equals(FILE_CHANNEL) && name.equals("force")) {
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC,
            SlowFsyncAgent.class.getName().replace('.', '/'),
            replacement,
            "(L" + FILE_CHANNEL + ";Z)V",
            false);
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }
  }
}
