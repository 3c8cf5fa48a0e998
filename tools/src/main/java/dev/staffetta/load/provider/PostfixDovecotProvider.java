package dev.staffetta.load.provider;

import com.google.common.collect.Comparators;
import dev.staffetta.load.Postfix;
import dev.staffetta.process.DaemonProcess;
import dev.staffetta.wire.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Postfix with Rspamd as its milter, delivering to Dovecot. Needs root. Not thread-safe. */
final class PostfixDovecotProvider implements ProviderServer {
  private static final Duration MAX_WARM_UP = Duration.ofSeconds(8);

  private final Dovecot dovecot;
  private final Map<String, DaemonProcess> daemons = new LinkedHashMap<>();

  /** Set by {@link #start}. */
  private Postfix postfix;

  PostfixDovecotProvider(Dovecot dovecot) {
    this.dovecot = dovecot;
  }

  static boolean canRun() {
    return System.getProperty("user.name").equals("root")
        && Stream.of(
                "sbin/postfix",
                "lib/dovecot/imap",
                "lib/dovecot/lmtp",
                "bin/rspamd",
                "bin/redis-server")
            .allMatch(program -> Files.isExecutable(Path.of("/usr", program)));
  }

  @Override
  public Ports start(Path directory, Environment environment) throws Exception {
    int submissions = FreePorts.take();
    int imap = FreePorts.take();
    int imaps = FreePorts.take();
    int lmtp = FreePorts.take();
    Rspamd rspamd = Rspamd.in(directory.resolve("rspamd"));
    add("Redis", rspamd.launchRedis()).awaitListener(rspamd.redisPort());
    add("Rspamd", rspamd.launchScanner(environment)).awaitListener(rspamd.controllerPort());
    add("Dovecot", dovecot.launch(directory, environment, imap, imaps, lmtp)).awaitGreeting(imap);
    postfix = startPostfix(directory, environment, submissions, rspamd.milterPort());
    add("Postfix", postfix.daemon());
    Ports ports = new Ports(postfix.port(), submissions, imap, imaps);
    Dovecot.fill(directory, environment, ports, lmtp);
    rspamd.train();
    return ports;
  }

  @Override
  public List<String> description() {
    return List.of(
        dovecot.description(),
        "its auth cache keeps the stored hash, so in production it hashes at every login",
        "inbound: SPF, DKIM, DMARC, one trained Bayes filter; outbound: DKIM (all by Rspamd, without its other rules)");
  }

  @Override
  public Duration warmUp(Duration requested) {
    return Comparators.min(requested, MAX_WARM_UP);
  }

  @Override
  public List<String> filterMarks() {
    return List.of("BAYES_HAM");
  }

  @Override
  public boolean hasQueuedMail() throws IOException {
    return !postfix.isEmpty();
  }

  @Override
  public Map<String, Long> cpuMillis() throws IOException {
    Map<String, Long> millis = new LinkedHashMap<>();
    for (Map.Entry<String, DaemonProcess> daemon : daemons.entrySet()) {
      millis.put(daemon.getKey(), daemon.getValue().cpuMillis());
    }
    return millis;
  }

  @Override
  public Map<String, Long> entityStarts() {
    return Map.of();
  }

  @Override
  public long memoryBytes() throws IOException {
    long bytes = 0;
    for (DaemonProcess daemon : daemons.values()) {
      bytes += daemon.memoryBytes();
    }
    return bytes;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    for (DaemonProcess daemon : daemons.values()) {
      daemon.requestStop();
    }
    for (DaemonProcess daemon : daemons.values()) {
      daemon.close();
    }
  }

  private DaemonProcess add(String name, DaemonProcess daemon) {
    daemons.put(name, daemon);
    return daemon;
  }

  private static Postfix startPostfix(
      Path directory, Environment environment, int submissionsPort, int milterPort)
      throws IOException, InterruptedException {
    Path accounts =
        Files.write(
            directory.resolve("accounts"),
            environment.population().lines((address, hash) -> address + " " + address));
    // postmap needs a configuration, and the system may have none.
    Files.createFile(directory.resolve("main.cf"));
    Programs.run("/usr/sbin/postmap", "-c", directory, "hash:" + accounts);
    Path transports =
        Files.write(
            directory.resolve("transports"),
            environment.destinations().ports().entrySet().stream()
                .map(route -> route.getKey() + " smtp:[127.0.0.1]:" + route.getValue())
                .toList());
    return new Postfix(
        Files.createDirectory(directory.resolve("postfix")),
        """
        myhostname = mail.%1$s
        virtual_mailbox_domains = %1$s
        virtual_mailbox_maps = hash:%2$s
        smtpd_sender_login_maps = hash:%2$s
        virtual_transport = lmtp:unix:%3$s
        transport_maps = texthash:%4$s
        default_transport = discard
        smtpd_peername_lookup = no
        in_flow_delay = 0
        smtpd_milters = inet:127.0.0.1:%5$d
        smtpd_sasl_type = dovecot
        smtpd_sasl_path = %6$s
        smtpd_tls_chain_files = %7$s, %8$s
        """
            .formatted(
                Population.DOMAIN,
                accounts,
                Dovecot.socket(directory, "lmtp"),
                transports,
                milterPort,
                Dovecot.socket(directory, "postfix-auth"),
                environment.key(),
                environment.certificate()),
        """
        127.0.0.1:%d inet n - n - - smtpd
          -o smtpd_tls_wrappermode=yes -o smtpd_sasl_auth_enable=yes
          -o smtpd_sender_restrictions=reject_sender_login_mismatch
        tlsmgr unix - - n 1000? 1 tlsmgr
        discard unix - - n - - discard
        """
            .formatted(submissionsPort));
  }
}
