package dev.staffetta.load.provider;

import com.google.common.collect.Lists;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.JvmDescription;
import dev.staffetta.load.Parallel;
import dev.staffetta.load.ServerProcessStats;
import dev.staffetta.process.AgentJar;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.wire.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** One node of the packaged product. Not thread-safe. */
final class StaffettaProvider implements ProviderServer {
  private static final String TRAINER = "trainer@" + Population.DOMAIN;
  private static final String SPAM_RECIPIENT = "spammed@" + Population.DOMAIN;
  private static final int FILL_CONNECTIONS = 4;
  private static final int FILL_RECIPIENTS = 70;

  private final Path program;
  private final String javaOptions;

  /** Set by {@link #start}, as are the following. */
  private ServerProcess process;

  private Path entityLog;
  private Duration idleTimeout;

  /** Takes a built checkout or a distribution. */
  StaffettaProvider(Path program, String javaOptions) {
    this.program = program;
    this.javaOptions = javaOptions;
  }

  @Override
  public Ports start(Path directory, Environment environment) throws Exception {
    idleTimeout = BusyHour.idleTimeout(environment.population());
    entityLog = directory.resolve("entity-starts");
    Path agent = directory.resolve("entity-starts.jar");
    AgentJar.pack(agent, EntityStartAgent.class);
    process =
        new ServerProcess(
            directory,
            "node1",
            settings(environment),
            "%s -javaagent:%s=%s".formatted(javaOptions, agent, entityLog));
    Ports ports =
        new Ports(
            process.ports().smtp(), FreePorts.take(), process.ports().imap(), FreePorts.take());
    process.configure(
        "staffetta.listeners { submissions.port = %d, imaps.port = %d }"
            .formatted(ports.submissions(), ports.imaps()));
    process.install(program);
    process.start();
    List<String> accounts =
        new ArrayList<>(
            environment.population().lines((address, hash) -> address + ",\"" + hash + '"'));
    accounts.add(TRAINER + "," + Population.PASSWORD);
    accounts.add(SPAM_RECIPIENT + "," + Population.PASSWORD);
    process.administer("", "domain", "add", Population.DOMAIN);
    process.administer(
        "",
        "account",
        "import",
        Files.write(directory.resolve("accounts.csv"), accounts).toString());
    ports.fillWithAgedMail(environment.population().every(1, 0), environment.mail());
    fill(ports, environment);
    train(ports);
    verifySpamFilter(ports);
    return ports;
  }

  @Override
  public List<String> description() throws IOException {
    return List.of(
        "one node, pid " + process.pid() + "; " + JvmDescription.of(process.pid()),
        "inbound: reverse DNS, SPF, DKIM, DMARC, the domain's trained spam filter; outbound: DKIM",
        "accounts and mailboxes passivate after " + idleTimeout.toMillis() + " ms");
  }

  @Override
  public Duration warmUp(Duration requested) {
    return requested;
  }

  @Override
  public List<String> filterMarks() {
    return List.of();
  }

  @Override
  public boolean hasQueuedMail() {
    return false;
  }

  @Override
  public Map<String, Long> cpuMillis() throws IOException {
    long compilers = stats().compilerCpuMillis();
    return Map.of("node", stats().cpuMillis() - compilers, "JIT compilers", compilers);
  }

  @Override
  public Map<String, Long> entityStarts() throws IOException {
    return Files.readAllLines(entityLog).stream()
        .collect(Collectors.groupingBy(type -> type, Collectors.counting()));
  }

  @Override
  public long memoryBytes() {
    return stats().proportionalBytes();
  }

  @Override
  public void close() throws InterruptedException {
    if (process != null) {
      process.close();
    }
  }

  private ServerProcessStats stats() {
    return new ServerProcessStats(List.of(process.pid()));
  }

  private List<String> settings(Environment environment) {
    List<String> settings = new ArrayList<>();
    settings.add(
        """
        staffetta {
          tls { certificate = "%1$s", key = "%2$s" }
          relay.dns.servers = ["%3$s"]
          domains.check-interval = 0s
          listeners.sieve.enabled = false
          listeners.http.enabled = false
          accounts.passwords.cache-for = 0s
          accounts.idle-timeout = %4$dms
          mailboxes.idle-timeout = %4$dms
        }
        """
            .formatted(
                environment.certificate(),
                environment.key(),
                environment.dnsServer(),
                idleTimeout.toMillis()));
    settings.add(Argon2Cost.NEGLIGIBLE.setting());
    environment
        .destinations()
        .ports()
        .forEach(
            (domain, port) ->
                settings.add(
                    "staffetta.relay.routes.\"%s\" { host = \"127.0.0.1\", port = %d, tls = none }"
                        .formatted(domain, port)));
    return settings;
  }

  private static void fill(Ports ports, Environment environment)
      throws InterruptedException, ExecutionException {
    Parallel.run(
        FILL_CONNECTIONS,
        connection -> {
          try (SmtpClient smtp = new SmtpClient(ports.smtp(), REPLY_TIMEOUT)) {
            for (int group = connection; group < ProviderMail.GROUPS; group += FILL_CONNECTIONS) {
              List<String> members =
                  Lists.transform(
                      environment.population().every(ProviderMail.GROUPS, group),
                      Population::address);
              for (List<String> recipients : Lists.partition(members, FILL_RECIPIENTS)) {
                for (byte[] message : environment.mail().initial(group)) {
                  smtp.send(ProviderMail.SENDER, recipients, message);
                }
              }
            }
          }
          return connection;
        });
  }

  /** One user's labels train the model that the domain shares. */
  private static void train(Ports ports) throws IOException {
    int samples = ProviderMail.TRAINING_SAMPLES;
    try (ImapClient imap = ports.login(TRAINER)) {
      for (int i = 0; i < 2 * samples; i++) {
        imap.append("INBOX", "", ProviderMail.trainingSample(i % samples, i >= samples));
      }
      imap.ok("SELECT INBOX");
      imap.ok("STORE 1:" + samples + " +FLAGS.SILENT ($NotJunk)");
      imap.ok("STORE " + (samples + 1) + ":* +FLAGS.SILENT ($Junk)");
    }
  }

  /** An untrained filter accepts mail unscanned, which would improve the result unnoticed. */
  private void verifySpamFilter(Ports ports) throws IOException, InterruptedException {
    byte[] spam = ProviderMail.trainingSample(0, true);
    try (ImapClient imap = ports.login(SPAM_RECIPIENT);
        SmtpClient smtp = new SmtpClient(ports.smtp(), REPLY_TIMEOUT)) {
      // Training is asynchronous. Until it ends, a delivered message would be trained as ham.
      imap.append("INBOX", "", spam);
      long deadline = System.nanoTime() + REPLY_TIMEOUT.toNanos();
      String verdict;
      do {
        verdict =
            process.administer(
                "", "account", "spam", SPAM_RECIPIENT, "--why", "0.true@client.example.net");
      } while (!verdict.contains("evidence of spam") && System.nanoTime() - deadline < 0);
      smtp.send(ProviderMail.SENDER, List.of(SPAM_RECIPIENT), spam);
      if (!imap.ok("STATUS Junk (MESSAGES)").untagged().toString().contains("MESSAGES 1")) {
        throw new IOException("spam was not delivered to Junk:\n" + verdict);
      }
    }
  }
}
