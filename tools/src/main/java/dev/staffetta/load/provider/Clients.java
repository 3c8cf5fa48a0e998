package dev.staffetta.load.provider;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Striped;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.load.ImapLoad;
import dev.staffetta.load.LightweightImapClient;
import dev.staffetta.load.Parallel;
import dev.staffetta.load.provider.ProviderServer.Ports;
import dev.staffetta.load.provider.Request.Kind;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;

/**
 * The phones and remote servers that use one side, and what it has acknowledged to them. Only
 * {@link #send} and {@link #isAllRelayed} are thread-safe.
 */
final class Clients implements AutoCloseable {
  private static final int VERIFIED_ACCOUNTS = 200;

  /** More than any warm-up and search send, so that outbound recipients stay distinct. */
  private static final int RESTART_NUMBER = 100_000_000;

  private static final Duration TIMEOUT = ProviderServer.REPLY_TIMEOUT;

  private final Machines machines;
  private final Environment environment;
  private final TlsClients tls;
  private final AtomicInteger nextInbound = new AtomicInteger();
  private final AtomicInteger nextOutbound = new AtomicInteger();
  private final AtomicInteger submitted = new AtomicInteger();
  private final Map<Integer, Integer> deliveredByAccount = new ConcurrentHashMap<>();
  private final Set<Integer> accountsWithNewestSeen = ConcurrentHashMap.newKeySet();
  private final Map<Integer, LightweightImapClient> idleByAccount = new ConcurrentHashMap<>();

  /** An account has one phone, so a poll never fetches what another is moving. */
  private final Striped<Lock> phones;

  Clients(Machines machines, Environment environment, TlsClients tls) {
    this.machines = machines;
    this.environment = environment;
    this.tls = tls;
    this.phones = Striped.lock(environment.population().size());
  }

  void openIdleConnections() throws InterruptedException, ExecutionException {
    int threads = 4;
    Parallel.run(
        threads,
        thread -> {
          for (int account :
              environment
                  .population()
                  .every(
                      threads * Population.CLASSES,
                      thread * Population.CLASSES + Population.IDLING_CLASS)) {
            tls.run(
                machines.home(account).imaps(),
                socket -> {
                  LightweightImapClient imap = login(socket, account);
                  imap.ok("SELECT INBOX");
                  imap.idle();
                  idleByAccount.put(account, imap);
                });
          }
          return thread;
        });
  }

  /** Continues with the same messages as the other sides, however many each has had so far. */
  void alignMessages() {
    nextInbound.set(RESTART_NUMBER);
    nextOutbound.set(RESTART_NUMBER);
  }

  void send(Request request) throws IOException {
    Ports ports = machines.home(request.account());
    switch (request.kind()) {
      case INBOUND -> deliver(request.account());
      case SUBMISSION -> tls.run(ports.submissions(), socket -> submit(socket, request.account()));
      case POLL, POLL_AND_FLAG, POLL_FLAG_AND_MOVE ->
          tls.run(ports.imaps(), socket -> poll(socket, request.account(), request.kind()));
    }
  }

  boolean isAllRelayed() {
    return environment.destinations().reached() >= submitted.get();
  }

  /** Delivers a message, and fails unless its header shows that each check has run. */
  void verifyChecks(List<String> filterMarks, Callable<?> awaitDelivery) throws Exception {
    int account = Population.CLASSES - 1;
    deliver(account);
    awaitDelivery.call();
    try (ImapClient imap = ProviderServer.login(machines.home(account).imap(), address(account))) {
      imap.ok("EXAMINE INBOX");
      String header = String.join("\n", imap.ok("FETCH * (BODY.PEEK[HEADER])").untagged());
      for (String mark :
          Iterables.concat(List.of("ESMTPS", "spf=pass", "dkim=pass", "dmarc=pass"), filterMarks)) {
        if (!header.contains(mark)) {
          throw new IOException("a delivered message lacks " + mark + ":\n" + header);
        }
      }
    }
  }

  /** Ends the IDLE commands, and fails if acknowledged mail is missing, unannounced or unsigned. */
  String verifyMail() throws IOException {
    for (Map.Entry<Integer, LightweightImapClient> idle : idleByAccount.entrySet()) {
      if (!idle.getValue().endIdle() && deliveredByAccount.containsKey(idle.getKey())) {
        throw new IOException("IDLE announced no new mail to " + address(idle.getKey()));
      }
    }
    List<Integer> recipients = new ArrayList<>(deliveredByAccount.keySet());
    recipients.removeIf(Population::isHashing);
    Collections.shuffle(recipients, new Random(1));
    List<Integer> sample = recipients.subList(0, Math.min(VERIFIED_ACCOUNTS, recipients.size()));
    for (int account : sample) {
      for (Ports machine : machines.all()) {
        verifyCount(machine, account);
      }
    }
    if (environment.destinations().signedCopies() < submitted.get()) {
      throw new IOException("outbound mail arrived without a DKIM signature");
    }
    return "message counts of %d random accounts on each machine, %d IDLE connections, %d signed outbound messages"
        .formatted(sample.size(), idleByAccount.size(), submitted.get());
  }

  @Override
  public void close() throws IOException {
    for (LightweightImapClient imap : idleByAccount.values()) {
      imap.close();
    }
  }

  private void deliver(int account) throws IOException {
    int number = nextInbound.getAndIncrement();
    try (SmtpClient smtp = new SmtpClient(machines.exchanger(number).smtp(), TIMEOUT)) {
      smtp.startTls(tls.withoutTicket());
      smtp.send(ProviderMail.SENDER, List.of(address(account)), environment.mail().inbound(number));
      deliveredByAccount.merge(account, 1, Integer::sum);
      accountsWithNewestSeen.remove(account);
      smtp.quit();
    }
  }

  private void submit(Socket socket, int account) throws IOException {
    int number = nextOutbound.getAndIncrement();
    String from = address(account);
    String to = environment.destinations().recipient(number);
    try (SmtpClient smtp = new SmtpClient(socket, machines.home(account).submissions(), TIMEOUT)) {
      smtp.login(from, Population.PASSWORD);
      smtp.begin(from, List.of(to));
      smtp.end(environment.mail().outbound(number, from, to));
      submitted.incrementAndGet();
      smtp.quit();
    }
  }

  private void poll(Socket socket, int account, Kind kind) throws IOException {
    Lock phone = phones.getAt(account);
    phone.lock();
    try (LightweightImapClient imap = login(socket, account)) {
      imap.poll();
      if (kind != Kind.POLL) {
        // Toggle, since setting a flag again would write nothing.
        boolean wasSeen = accountsWithNewestSeen.remove(account);
        imap.ok("STORE * " + (wasSeen ? "-" : "+") + "FLAGS.SILENT (\\Seen)");
        if (!wasSeen) {
          accountsWithNewestSeen.add(account);
        }
      }
      if (kind == Kind.POLL_FLAG_AND_MOVE) {
        imap.ok("MOVE 1 Trash");
      }
      imap.ok("LOGOUT");
    } finally {
      phone.unlock();
    }
  }

  private LightweightImapClient login(Socket socket, int account) throws IOException {
    LightweightImapClient imap =
        new LightweightImapClient(socket, machines.home(account).imaps(), TIMEOUT, 16 * 1024);
    imap.ok("LOGIN " + address(account) + " " + Population.PASSWORD);
    return imap;
  }

  private String address(int account) {
    return environment.population().address(account);
  }

  private void verifyCount(Ports machine, int account) throws IOException {
    int expected =
        environment.mail().aged(account).inboxSize()
            + environment.mail().initial(account).size()
            + deliveredByAccount.get(account);
    try (ImapClient imap = ProviderServer.login(machine.imap(), address(account))) {
      int found = ImapLoad.count(imap, "INBOX") + ImapLoad.count(imap, "Trash");
      // There may be more: a delivery that timed out is not counted.
      if (found < expected) {
        throw new IOException(
            "%s has %d of %d acknowledged messages on port %d"
                .formatted(address(account), found, expected, machine.imap()));
      }
    }
  }
}
