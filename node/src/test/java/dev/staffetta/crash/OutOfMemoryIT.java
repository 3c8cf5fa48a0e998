package dev.staffetta.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.tools.attach.VirtualMachine;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
@EnabledOnOs(OS.LINUX)
class OutOfMemoryIT {
  /** Loaded into the node, where it asks for more than the heap. */
  public static final class HeapExhauster {
    static volatile long[] allocated;

    private HeapExhauster() {}

    public static void agentmain(String arguments) {
      allocated = new long[1 << 30];
    }
  }

  @TempDir Path directory;

  @Test
  void afterTheRestartTheLogAndTheStatusSayThatTheNodeRanOutOfMemory() throws Exception {
    Path data = Files.createDirectory(directory.resolve("a name with spaces"));
    try (ServerProcess server = new ServerProcess(data, "-Xmx256m -XX:TieredStopAtLevel=1")) {
      server.start();
      assertThat(server.administer("", "status")).doesNotContain("out of memory");

      String jar = exhausterJar().toString();
      VirtualMachine node = VirtualMachine.attach(Long.toString(server.pid()));
      assertThatThrownBy(() -> node.loadAgent(jar)).isInstanceOf(IOException.class);
      assertThat(server.awaitEnd(Duration.ofMinutes(1))).isTrue();

      server.start();
      assertThat(server.log()).content().contains("This node ran out of memory at");
      assertThat(server.administer("", "status")).contains("node1 ran out of memory at");
    }
  }

  private Path exhausterJar() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", HeapExhauster.class.getName());
    String entry = HeapExhauster.class.getName().replace('.', '/') + ".class";
    Path jar = directory.resolve("exhauster.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream in = HeapExhauster.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    return jar;
  }
}
