package dev.staffetta.nemesis;

import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.VolumeSearch;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Checks that deleted mail expires. The list of deleted mail hides what is overdue whether it was
 * erased or not, so this looks at the disks: it expunges messages of random bytes, which
 * compression leaves as they are, and waits until no volume has them.
 */
final class ExpiryProbe {
  private static final int LINES = 200;
  private static final int LINE_BYTES = 900;
  private static final int MARKER_BYTES = 32;
  private static final int POLL_MILLIS = 2_000;

  private final ProcessCluster cluster;
  private final String account;
  private final String password;
  private final Random random;
  private final List<String> markers = new ArrayList<>();

  ExpiryProbe(ProcessCluster cluster, String account, String password, long seed) {
    this.cluster = cluster;
    this.account = account;
    this.password = password;
    this.random = new Random(seed);
  }

  /** Stores a message and expunges it. Throws unless every node had it, and it can be restored. */
  void deleteOne(int node) throws IOException, InterruptedException {
    String subject = "expires-" + random.nextLong();
    String body = randomBody();
    String marker = body.substring(0, MARKER_BYTES);
    byte[] message =
        ("Subject: " + subject + "\r\n\r\n" + body).getBytes(StandardCharsets.ISO_8859_1);
    try (ImapClient imap =
        new ImapClient(cluster.process(node).ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(account, password);
      imap.append("INBOX", "\\Deleted", message);
      await(List.of(marker), true, RoundContext.REPLY_DEADLINE);
      imap.ok("SELECT INBOX");
      imap.ok("EXPUNGE");
    }
    markers.add(marker);
    String list =
        cluster.process(node).administer("", "account", "undelete", account, "--list", "--json");
    if (!list.contains(subject)) {
      throw new IOException("an expunged message is not kept for undelete: " + list);
    }
  }

  /** Waits until all those messages have left the volumes of all nodes, and returns how many. */
  int awaitErasure(Duration limit) throws IOException, InterruptedException {
    await(markers, false, limit);
    return markers.size();
  }

  private String randomBody() {
    StringBuilder body = new StringBuilder();
    for (int line = 0; line < LINES; line++) {
      random
          .ints(1, 256)
          .filter(octet -> octet != '\r' && octet != '\n')
          .limit(LINE_BYTES)
          .forEach(octet -> body.append((char) octet));
      body.append("\r\n");
    }
    return body.toString();
  }

  private void await(List<String> texts, boolean isStored, Duration limit)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    for (int node : cluster.numbers()) {
      Set<String> found = VolumeSearch.find(cluster, node, texts);
      while (found.size() != (isStored ? texts.size() : 0)) {
        if (System.nanoTime() > deadline) {
          throw new IOException(
              "after %d s the volumes of node%d have %d of %d %s messages"
                  .formatted(
                      limit.toSeconds(),
                      node,
                      found.size(),
                      texts.size(),
                      isStored ? "stored" : "expunged"));
        }
        Thread.sleep(POLL_MILLIS);
        found = VolumeSearch.find(cluster, node, texts);
      }
    }
  }
}
