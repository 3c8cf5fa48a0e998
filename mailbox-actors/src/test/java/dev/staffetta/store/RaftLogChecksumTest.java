package dev.staffetta.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.Checksum;
import org.apache.ratis.util.PureJavaCrc32C;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;

/** Our replacement of Ratis' checksum class, against the class in Ratis' own jar. */
class RaftLogChecksumTest {
  private static final URL RATIS_JAR =
      SizeInBytes.class.getProtectionDomain().getCodeSource().getLocation();

  @Test
  void theReplacementHasTheSameMethodsAndGivesTheSameValues() throws Exception {
    assertThat(PureJavaCrc32C.class.getProtectionDomain().getCodeSource().getLocation())
        .isNotEqualTo(RATIS_JAR);
    try (URLClassLoader ratis = new URLClassLoader(new URL[] {RATIS_JAR}, null)) {
      Class<? extends Checksum> original =
          ratis.loadClass(PureJavaCrc32C.class.getName()).asSubclass(Checksum.class);

      assertThat(publicMethods(PureJavaCrc32C.class)).isEqualTo(publicMethods(original));
      Random random = new Random(1);
      for (int length : List.of(1, 2, 3, 7, 8, 9, 100, 4_097, 1 << 20)) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        assertThat(results(new PureJavaCrc32C(), bytes))
            .isEqualTo(results(original.getConstructor().newInstance(), bytes));
      }
    }
  }

  private static List<Long> results(Checksum checksum, byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length).put(bytes).position(1);
    checksum.update(buffer);
    long ofBuffer = checksum.getValue();
    checksum.reset();
    checksum.update(bytes, 0, bytes.length);
    checksum.update(7);
    return List.of(ofBuffer, (long) buffer.position(), checksum.getValue());
  }

  private static List<String> publicMethods(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .map(RaftLogChecksumTest::signature)
        .sorted()
        .toList();
  }

  private static String signature(Method method) {
    return method.getReturnType() + " " + method.getName() + List.of(method.getParameterTypes());
  }
}
