package dev.staffetta.purge;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.staffetta.cli.CommandRun;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.node.TestNode;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;

/**
 * A running node in which markers are planted. {@link #ACCOUNT} and its {@link #DOMAIN} are purged
 * afterwards, and so is the deleted mail of {@link #NEIGHBOUR}, who stays.
 *
 * @param data the data directory of all nodes
 */
record PlantingSite(TestNode node, Path data) {
  static final String DOMAIN = "leaving.example";
  static final String ACCOUNT = "carol@" + DOMAIN;
  static final String NEIGHBOUR = "bob@staying.example";

  /** Its mail is relayed to a server of the test. */
  static final String REMOTE_DOMAIN = "remote.example";

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  CommandRun run(Object... words) {
    return CommandRun.of(node, words).succeeded();
  }

  AccountId id(String address) {
    int at = address.indexOf('@');
    return TestNode.await(
        node.directory()
            .requireAccount(new MailAddress(address.substring(0, at), address.substring(at + 1))));
  }

  /** A session with INBOX selected. */
  ImapClient imap(String address) throws IOException {
    ImapClient imap = new ImapClient(node.port(ListenerService.IMAP), TIMEOUT);
    imap.login(address, TestNode.PASSWORD);
    imap.ok("SELECT INBOX");
    return imap;
  }

  void append(String address, String flags, String message) throws IOException {
    try (ImapClient imap = imap(address)) {
      imap.append("INBOX", flags, message.getBytes(US_ASCII));
    }
  }

  LightweightDavClient dav() throws IOException {
    return LightweightDavClient.ofNode(
            node.port(ListenerService.WEB), data.resolve("node1"), TestNode.PASSWORD)
        .as(ACCOUNT);
  }

  /** The families in which a value on this node contains one of the markers. */
  Set<KeyFamily> familiesHolding(Collection<String> markers) {
    Set<KeyFamily> families = EnumSet.noneOf(KeyFamily.class);
    for (int partition = 0; partition < node.store().partitions(); partition++) {
      try (KeyValueScan scan = node.store().reader(partition).scan(StoreKeys.all())) {
        while (scan.hasNext()) {
          KeyValueScan.Pair pair = scan.next();
          if (markers.stream().anyMatch(DecodedFiles.withFrames(pair.value())::contains)) {
            families.add(KeyFamily.of(pair.key()).orElseThrow());
          }
        }
      }
    }
    return families;
  }

  /** Sets an account's password again, and returns the new hash. */
  String newPasswordHash(String address) throws IOException {
    Set<String> before = DecodedFiles.of(data).matches(DecodedFiles.PASSWORD_HASH);
    TestNode.await(node.directory().setPassword(id(address), TestNode.PASSWORD));
    return Iterables.getOnlyElement(
        Sets.difference(DecodedFiles.of(data).matches(DecodedFiles.PASSWORD_HASH), before));
  }
}
