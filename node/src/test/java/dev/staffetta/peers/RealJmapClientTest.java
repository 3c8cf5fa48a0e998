package dev.staffetta.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.io.File;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests with the JMAP client {@code jmap-jam}, from {@code npm install -g} or {@code NODE_PATH}.
 * Skipped without it or Node.js.
 */
class RealJmapClientTest {
  private static Optional<String> libraries() {
    String path = Optional.ofNullable(System.getenv("NODE_PATH")).orElse("");
    return Stream.concat(
            Stream.of(path.split(File.pathSeparator)),
            Stream.of("/usr/lib/node_modules", "/usr/local/lib/node_modules"))
        .filter(folder -> !folder.isEmpty() && Files.isDirectory(Path.of(folder, "jmap-jam")))
        .findFirst();
  }

  private static byte[] mail(String subject, String tag) {
    return "From: Bob <bob@example.com>\r\nSubject: %s\r\nX-Tag: %s\r\n\r\nHello\r\n"
        .formatted(subject, tag)
        .getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void readsWritesAndFilesMail(@TempDir Path data) throws Exception {
    Optional<String> libraries = libraries();
    assumeTrue(PeerMailServer.isThere("node") && libraries.isPresent());
    try (TestNode node = TestNode.start(data);
        ImapClient imap = new ImapClient(node.port(ListenerService.IMAP), Duration.ofSeconds(60))) {
      imap.login(TestNode.ALICE, TestNode.PASSWORD);
      imap.append("INBOX", "", mail("one", "first"));
      imap.append("INBOX", "(\\Seen)", mail("=?utf-8?Q?Gr=C3=BC=C3=9Fe?=", "second"));
      Path script = data.resolve("jmap-jam.mjs");
      try (InputStream resource = getClass().getResourceAsStream("/peers/jmap-jam.mjs")) {
        Files.copy(resource, script);
      }
      Path output = data.resolve("output");
      ProcessBuilder program =
          new ProcessBuilder(
                  "node",
                  script.toString(),
                  "https://localhost:" + node.port(ListenerService.WEB) + "/.well-known/jmap",
                  TestNode.ALICE,
                  TestNode.PASSWORD)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      program.environment().put("NODE_PATH", libraries.get());
      program
          .environment()
          .put("NODE_EXTRA_CA_CERTS", data.resolve("node1/tls.crt").toAbsolutePath().toString());
      int code = program.start().waitFor();
      assertThat(code).as(Files.readString(output)).isZero();
      imap.ok("EXAMINE Archive");
      assertThat(String.join("", imap.ok("FETCH 1 (FLAGS)").untagged()))
          .contains("\\Seen", "\\Flagged");
      assertThat(String.join("\n", imap.ok("LIST \"\" \"*\"").untagged()))
          .containsPattern("\\\\Junk[^\\n]*Spam")
          .doesNotContainPattern("\\\\Junk[^\\n]* \"?Junk");
    }
  }
}
