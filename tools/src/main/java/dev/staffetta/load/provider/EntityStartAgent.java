package dev.staffetta.load.provider;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * A Java agent that appends a line with the type of each persistent entity that a node starts to a
 * file. Unlike a metric, it also works with earlier releases.
 */
public final class EntityStartAgent implements ClassFileTransformer {
  /** Set before the node starts. */
  private static OutputStream log;

  private EntityStartAgent() {}

  public static void premain(String file, Instrumentation instrumentation) throws IOException {
    log = new FileOutputStream(file, true);
    instrumentation.addTransformer(new EntityStartAgent());
  }

  public static void onStart(Object entity) throws IOException {
    log.write((entity.getClass().getSimpleName() + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
    if (!"dev/staffetta/sharding/StoredEntity".equals(name)) {
      return null;
    }
    ClassNode entity = new ClassNode();
    new ClassReader(bytes).accept(entity, 0);
    for (MethodNode method : entity.methods) {
      for (AbstractInsnNode instruction : method.instructions.toArray()) {
        if (method.name.equals("<init>") && instruction.getOpcode() == Opcodes.RETURN) {
          method.instructions.insertBefore(instruction, new VarInsnNode(Opcodes.ALOAD, 0));
          method.instructions.insertBefore(
              instruction,
              new MethodInsnNode(
                  Opcodes.INVOKESTATIC,
                  Type.getInternalName(EntityStartAgent.class),
                  "onStart",
                  "(Ljava/lang/Object;)V"));
        }
      }
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    entity.accept(writer);
    return writer.toByteArray();
  }
}
