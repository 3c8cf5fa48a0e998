package dev.staffetta.budget;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import dev.staffetta.web.WebClient;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Opens connections to one node, and closes them together. */
final class Clients implements Closeable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final TestNode node;
  private final Path data;
  private final List<Closeable> connections = new ArrayList<>();

  Clients(TestNode node, Path data) {
    this.node = node;
    this.data = data;
  }

  TestNode node() {
    return node;
  }

  /** An IMAP session that has not logged in. */
  ImapClient imap() throws IOException {
    ImapClient imap = new ImapClient(node.port(ListenerService.IMAP), TIMEOUT);
    connections.add(imap::close);
    return imap;
  }

  ImapClient imap(String user) throws IOException {
    ImapClient imap = imap();
    imap.login(user, TestNode.PASSWORD);
    return imap;
  }

  /** A session for inbound mail, after EHLO. */
  SmtpClient smtp() throws IOException {
    SmtpClient smtp = new SmtpClient(node.port(ListenerService.SMTP), TIMEOUT);
    connections.add(smtp::close);
    return smtp;
  }

  WebClient web(String user) {
    return WebClient.of(node.port(ListenerService.WEB), data, node.store().peerAddress().node())
        .as(user, TestNode.PASSWORD);
  }

  @Override
  public void close() throws IOException {
    for (Closeable connection : connections) {
      connection.close();
    }
  }
}
