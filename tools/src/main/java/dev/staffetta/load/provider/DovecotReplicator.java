package dev.staffetta.load.provider;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** The asynchronous dsync replication of one Dovecot server to the other of its pair. */
record DovecotReplicator(DovecotInstance server) {
  private static final String HANDSHAKE = "VERSION\treplicator-doveadm-client\t1\t0\n";

  /** The settings that Dovecot's manual gives, and doveadm processes that are reused. */
  static String settings(DovecotInstance server, String replicaHost, int replicaPort) {
    return """
        mail_plugins = notify replication
        doveadm_password = %s
        plugin {
          mail_replica = tcp:%s:%d
        }
        service replicator {
          process_min_avail = 1
          unix_listener replicator-doveadm {
            mode = 0600
            user = mail
          }
        }
        service aggregator {
          fifo_listener replication-notify-fifo {
            user = mail
          }
          unix_listener replication-notify {
            user = mail
          }
        }
        service config {
          unix_listener config {
            user = mail
          }
        }
        service doveadm {
          user = mail
          service_count = 1000
          inet_listener {
            port = %d
          }
        }
        """
        .formatted(Population.PASSWORD, replicaHost, replicaPort, server.doveadm());
  }

  /**
   * Tells the replicator, before it starts, that every account has just had a full sync. Otherwise
   * it would begin with one, although the two servers have the same files.
   *
   * @param stateByGroup what dsync printed for the account that the others are copies of
   */
  void markSynced(Population population, List<String> stateByGroup) throws IOException {
    long now = Instant.now().getEpochSecond();
    Path state = Files.createDirectories(server.directory().resolve("state"));
    // User, priority, last update, last fast sync, last full sync, failed, state, last success.
    Files.write(
        state.resolve("replicator.db"),
        population.every(1, 0).stream()
            .map(
                account ->
                    "%1$s\t0\t%2$d\t%2$d\t%2$d\t0\t%3$s\t%2$d"
                        .formatted(
                            population.address(account),
                            now,
                            stateByGroup.get(account % ProviderMail.GROUPS)))
            .toList());
  }

  /** Whether a sync is queued or running. */
  boolean isBusy() throws IOException {
    List<String> queues = ask("STATUS");
    if (hasCount(queues, "Waiting 'failed'")) {
      throw new IOException("dsync has failed; see dovecot.log in " + server.directory());
    }
    // The line of a connection begins with the user whom it syncs.
    return hasCount(queues, "Queued")
        || ask("STATUS-DSYNC").stream().anyMatch(line -> !line.startsWith("\t"));
  }

  /** Asks as {@code doveadm replicator} does. A process for each poll would load the machine. */
  private List<String> ask(String command) throws IOException {
    try (SocketChannel socket =
        SocketChannel.open(UnixDomainSocketAddress.of(server.socket("replicator-doveadm")))) {
      socket.write(StandardCharsets.US_ASCII.encode(HANDSHAKE + command + "\n"));
      BufferedReader in = new BufferedReader(Channels.newReader(socket, StandardCharsets.US_ASCII));
      // The first line is the server's handshake.
      return in.lines().skip(1).takeWhile(line -> !line.isEmpty()).toList();
    }
  }

  private static boolean hasCount(List<String> counters, String prefix) {
    return counters.stream().anyMatch(line -> line.startsWith(prefix) && !line.endsWith("\t0"));
  }
}
