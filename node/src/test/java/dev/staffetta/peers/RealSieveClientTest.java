package dev.staffetta.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with Net_Sieve, Roundcube's ManageSieve client. Needs Debian's {@code php-net-sieve}. */
class RealSieveClientTest {
  private static final Path LIBRARY = Path.of("/usr/share/php/Net/Sieve.php");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String CLIENT =
      """
      <?php
      require 'Net/Sieve.php';
      function must($answer) {
        if (is_a($answer, 'PEAR_Error')) { echo $answer->getMessage(), "\\n"; exit(1); }
        return $answer;
      }
      $anyCertificate = ['ssl' => ['verify_peer' => false, 'verify_peer_name' => false]];
      $sieve = new Net_Sieve();
      must($sieve->connect('127.0.0.1', $argv[1], $anyCertificate, true));
      must($sieve->login('%s', '%s'));
      must($sieve->haveSpace('rules "of" mine', 100));
      $wrong = $sieve->installScript('wrong', "keep;\\r\\nfileinto 'x';\\r\\n");
      echo $wrong->getMessage(), "\\n";
      $script = "require [\\"fileinto\\", \\"mailbox\\"];\\r\\n"
        . "if header :contains \\"subject\\" \\"Grüße\\" { fileinto :create \\"Post\\"; }\\r\\n";
      must($sieve->installScript('rules "of" mine', $script, true));
      echo implode(',', must($sieve->listScripts())), ' active ', must($sieve->getActive()), "\\n";
      echo rtrim(must($sieve->getScript('rules "of" mine'))) == rtrim($script) ? 'the same' : 'another', "\\n";
      must($sieve->disconnect());
      """
          .formatted(TestNode.ALICE, TestNode.PASSWORD);

  private static final String MAIL =
      """
      From: Carla <carla@example.org>
      To: alice@example.com
      Subject: =?utf-8?Q?Viele_Gr=C3=BC=C3=9Fe?=

      Hello.
      """
          .replace("\n", "\r\n");

  @Test
  void aRealClientUploadsAScriptThatFiltersMail(@TempDir Path data, @TempDir Path home)
      throws Exception {
    assumeTrue(PeerMailServer.isThere("php") && Files.exists(LIBRARY));
    Path client = Files.writeString(home.resolve("client.php"), CLIENT);
    Path output = home.resolve("output");
    try (TestNode node = TestNode.start(data)) {
      String port = Integer.toString(node.port(ListenerService.SIEVE));
      int code =
          new ProcessBuilder("php", client.toString(), port)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start()
              .waitFor();
      assertThat(Files.readString(output))
          .contains("line 2, column 10: ''' is not valid here")
          .contains("rules \"of\" mine active rules \"of\" mine\nthe same\n");
      assertThat(code).isZero();
      try (SmtpClient smtp = new SmtpClient(node.port(ListenerService.SMTP), TIMEOUT)) {
        smtp.send("carla@example.org", List.of(TestNode.ALICE), MAIL.getBytes(UTF_8));
      }
      try (ImapClient imap = new ImapClient(node.port(ListenerService.IMAP), TIMEOUT)) {
        imap.login(TestNode.ALICE, TestNode.PASSWORD);
        assertThat(imap.ok("STATUS Post (MESSAGES)").untagged())
            .anyMatch(line -> line.contains("MESSAGES 1"));
      }
    }
  }
}
