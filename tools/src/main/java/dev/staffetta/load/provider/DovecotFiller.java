package dev.staffetta.load.provider;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.load.Parallel;
import dev.staffetta.process.DaemonProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Fills Dovecot servers before they start. It fills and indexes the first account of each group,
 * and copies its files to the other accounts and to the replica.
 *
 * @param servers one, or a replicating pair
 */
record DovecotFiller(Dovecot dovecot, List<DovecotInstance> servers, Environment environment) {
  private static final int COPY_THREADS = 4;

  void fill() throws Exception {
    Population population = environment.population();
    DovecotInstance first = servers.get(0);
    try (DaemonProcess daemon = dovecot.launch(first, environment, Map.of(), "")) {
      daemon.awaitGreeting(first.imap());
      ProviderServer.fillWithAgedMail(
          first.imap(), IntStream.range(0, ProviderMail.GROUPS).boxed().toList(), environment);
      Parallel.forEach(ProviderMail.GROUPS, ProviderMail.GROUPS, this::addRecentMail);
      if (servers.size() > 1) {
        List<String> states = Parallel.run(ProviderMail.GROUPS, this::copyToReplica);
        for (DovecotInstance server : servers) {
          new DovecotReplicator(server).markSynced(population, states);
        }
      }
    }
    List<Integer> others = population.every(1, ProviderMail.GROUPS);
    Parallel.forEach(others.size(), COPY_THREADS, i -> copyFromGroup(others.get(i)));
  }

  private void addRecentMail(int account) throws IOException {
    DovecotInstance server = servers.get(0);
    String address = environment.population().address(account);
    try (SmtpClient lmtp = SmtpClient.lmtp(server.lmtp(), ProviderServer.REPLY_TIMEOUT)) {
      for (byte[] message : environment.mail().initial(account)) {
        lmtp.send(ProviderMail.SENDER, List.of(address), message);
      }
    }
    try (ImapClient imap = ProviderServer.login(server.imap(), address)) {
      for (String folder : List.of("Drafts", "Sent", "Junk", "Trash")) {
        imap.ok("CREATE " + folder);
      }
      for (String command :
          List.of(
              "LIST \"\" *",
              "SELECT Trash",
              "SELECT INBOX",
              "FETCH * (BODY.PEEK[])",
              "UNSELECT",
              "LOGOUT")) {
        imap.ok(command);
      }
    }
  }

  /** Copies an account, runs a full sync of the two, and returns the state for the next sync. */
  private String copyToReplica(int account) throws IOException, InterruptedException {
    String address = environment.population().address(account);
    Path copy = servers.get(1).home(address);
    Programs.run("cp", "-a", servers.get(0).home(address), copy);
    String location = dovecot.formatName() + ":" + copy.resolve("mail");
    Path settings = servers.get(0).settings();
    return Programs.run("doveadm", "-c", settings, "sync", "-u", address, "-f", "-s", "", location)
        .strip();
  }

  private void copyFromGroup(int account) throws IOException, InterruptedException {
    Population population = environment.population();
    for (DovecotInstance server : servers) {
      Programs.run(
          "cp",
          "-a",
          server.home(population.address(account % ProviderMail.GROUPS)),
          server.home(population.address(account)));
    }
  }
}
