package dev.staffetta.nemesis;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.process.CliProcess;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/**
 * Checks that undelete and backups work in the middle of an upgrade: what is deleted through one
 * node comes back through another, whichever release each of them runs.
 */
final class UndeleteProbe {
  private static final String PASSWORD = "deleted-and-undeleted";
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

  private final ProcessCluster cluster;
  private int accounts;

  UndeleteProbe(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  /** Expunges a message and removes its account; then undeletes both. Throws if it is not back. */
  void deleteAndUndelete(int deletingNode, int undeletingNode)
      throws IOException, InterruptedException {
    ServerProcess deleting = cluster.process(deletingNode);
    ServerProcess undeleting = cluster.process(undeletingNode);
    String account = "undeleted" + ++accounts + "@example.com";
    String subject = UUID.randomUUID().toString();
    new ClusterAdmin(cluster)
        .call(
            "PUT",
            "/v1/accounts/" + account,
            AdminJson.write(Map.of("password", PASSWORD)),
            cluster.numbers().indexOf(deletingNode),
            Duration.ZERO);
    try (ImapClient imap = open(deleting, account)) {
      String message = "Subject: " + subject + "\r\n\r\nDeleted by mistake.\r\n";
      imap.append("INBOX", "\\Deleted", message.getBytes(StandardCharsets.US_ASCII));
      imap.ok("EXPUNGE");
    }
    CliProcess.runInThisProcess(deleting, "account", "remove", "--yes", account);

    CliProcess.runInThisProcess(undeleting, "account", "undelete", account);
    CliProcess.runInThisProcess(undeleting, "account", "undelete", account);
    try (ImapClient imap = open(undeleting, account)) {
      if (imap.ok("UID FETCH 1:* ENVELOPE").untagged().stream()
          .noneMatch(line -> line.contains(subject))) {
        throw new IOException("the expunged message of " + account + " has not come back");
      }
    }
  }

  /** Throws if the cluster cannot be backed up through this node. */
  void backUp(int node) throws IOException, InterruptedException {
    Path key = cluster.directory().resolve("backup.passphrase");
    Files.writeString(key, PASSWORD);
    Path destination = cluster.directory().resolve("backup");
    cluster
        .process(node)
        .administer(
            "", "backup", "create", destination.toString(), "--passphrase-file", key.toString());
  }

  private static ImapClient open(ServerProcess node, String account) throws IOException {
    ImapClient imap = new ImapClient(node.ports().imap(), REPLY_TIMEOUT);
    imap.login(account, PASSWORD);
    imap.ok("SELECT INBOX");
    return imap;
  }
}
