package dev.staffetta.nemesis.load;

import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.web.WebClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The clients of a round, a handful on every node, each on a thread. */
public final class ClientLoad implements AutoCloseable {
  private static final Duration MAX_END = RoundContext.REPLY_DEADLINE.plusSeconds(30);

  /**
   * The identity clients only probe, so they pause this many times longer than the load clients.
   */
  private static final int IDENTITY_SLOWDOWN = 4;

  private final RoundContext roundContext;
  private final int clientsPerNode;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Void>> writers = new ArrayList<>();
  private final List<Future<Void>> watchers = new ArrayList<>();
  private final List<LoadClient> roaming = new ArrayList<>();

  /**
   * Starts them.
   *
   * @param clientsPerNode how many clients that change folders, and that follow one, are on each
   *     node
   */
  public ClientLoad(
      RoundContext roundContext, List<NodeAddress> nodes, int clientsPerNode, Random random) {
    this.roundContext = roundContext;
    this.clientsPerNode = clientsPerNode;
    nodes.forEach(node -> join(node, random));
  }

  /** Starts clients on one more node. */
  public void join(NodeAddress node, Random random) {
    String at = "-" + node.name().replace("node", "");
    List<NodeAddress> here = List.of(node);
    writers.add(threads.submit(new SmtpLoad("smtp" + at, here, roundContext, random.nextLong())));
    writers.add(threads.submit(new Pop3Load("pop3" + at, here, roundContext, random.nextLong())));
    for (int i = 0; i < clientsPerNode; i++) {
      char message = (char) ('a' + i);
      writers.add(
          threads.submit(
              new ImapLoad("imap" + at + message, here, roundContext, random.nextLong())));
      Folder folder = RoundContext.anyFolder(roundContext.anyAccount(random), random);
      watchers.add(
          threads.submit(
              new IdleSessionClient(
                  "follower" + at + message, node, roundContext, folder, random.nextLong())));
    }
  }

  /** Starts a client on one node that appends to one account all the time. */
  public void append(NodeAddress node, String account, Random random) {
    append(node, account, Appender.Pace.BUSY, random);
  }

  /** Starts a client that appends small messages at a low rate. */
  public void appendSmall(NodeAddress node, String account, Random random) {
    append(node, account, Appender.Pace.LIGHT, random);
  }

  private void append(NodeAddress node, String account, Appender.Pace pace, Random random) {

    String name = "appender-" + node.name().replace("node", "") + "-" + account;
    writers.add(
        threads.submit(new Appender(name, node, roundContext, account, pace, random.nextLong())));
  }

  /** Starts a session on one node that idles in an account's INBOX. */
  public void follow(NodeAddress node, String account, Random random) {
    String name = "follower-" + node.name().replace("node", "") + "-" + account;
    watchers.add(
        threads.submit(
            new IdleSessionClient(
                name, node, roundContext, new Folder(account, "INBOX"), random.nextLong())));
  }

  /** Starts a client on one node that uses aged accounts. The two lists correspond. */
  public void useAgedAccounts(
      NodeAddress node, List<String> accounts, List<AgedAccount> mail, Random random) {
    writers.add(
        threads.submit(
            new AgedAccountLoad(
                node, roundContext.withAccounts(accounts), mail, random.nextLong())));
  }

  /** Starts a client on one node that searches the accounts. */
  public void search(NodeAddress node, Random random) {
    writers.add(threads.submit(new SearchLoad(node, roundContext, random.nextLong())));
  }

  /** Starts a JMAP client on one node, whose certificate is below {@code data}. */
  public void useJmap(NodeAddress node, Path data, Random random) {
    WebClient web = WebClient.of(node.ports().web(), data, node.name());
    writers.add(
        threads.submit(
            new JmapLoad("jmap-" + node.name(), node, web, roundContext, random.nextLong())));
  }

  /** Starts a client on one node that edits an account's Sieve script, and mails the account. */
  public void useSieve(NodeAddress node, int port, String account, Random random) {
    writers.add(
        threads.submit(new SieveLoad(node, port, roundContext, account, random.nextLong())));
  }

  /** Starts a client on one node that measures how long writes to an account pause. */
  public WritePauseProbe probe(NodeAddress node, String account, Random random) {
    WritePauseProbe probe = new WritePauseProbe(node, roundContext, account, random.nextLong());
    writers.add(threads.submit(probe));
    return probe;
  }

  /** Starts a session that appends one message at a given delay after a signal. */
  public void appendLater(
      NodeAddress node, String account, CountDownLatch told, int laterMillis, Random random) {
    String name = "late-" + node.name().replace("node", "") + "-" + laterMillis;
    writers.add(
        threads.submit(
            new LateAppender(
                name, node, roundContext, account, told, laterMillis, random.nextLong())));
  }

  /** Starts a client of each protocol that fails over between nodes. */
  public void roam(String name, List<NodeAddress> nodes, Random random) {
    List<LoadClient> clients =
        List.of(
            new SmtpLoad("smtp-" + name, nodes, roundContext, random.nextLong()),
            new Pop3Load("pop3-" + name, nodes, roundContext, random.nextLong()),
            new ImapLoad("imap-" + name, nodes, roundContext, random.nextLong()));
    roaming.addAll(clients);
    clients.forEach(client -> writers.add(threads.submit(client)));
  }

  /** Starts a client that renames and suspends an account, and one on each node that mails it. */
  public void changeIdentity(IdentityLoad client, List<NodeAddress> nodes, Random random) {
    writers.add(threads.submit(client));
    RoundContext toOne = roundContext.withAccounts(List.of(client.account()));
    for (NodeAddress node : nodes) {
      writers.add(
          threads.submit(
              new SmtpLoad("smtp-identity-" + node.name(), List.of(node), toOne, random.nextLong())
                  .slowed(IDENTITY_SLOWDOWN)));
    }
  }

  /** Starts a client on each node that moves messages between two accounts. */
  public void moveBetweenAccounts(SharingProof proof, List<NodeAddress> nodes, long seed) {
    Random random = new Random(seed);
    for (NodeAddress node : nodes) {
      writers.add(
          threads.submit(new CrossAccountMoveLoad(node, roundContext, proof, random.nextLong())));
    }
  }

  /** The longest time that a roaming client has spent retrying, with that client's name. */
  public String describeLongestRetry() {
    LoadClient slowest = Collections.max(roaming, Comparator.comparing(LoadClient::longestFailure));
    return String.format(
        Locale.ROOT, "%.1f s (%s)", slowest.longestFailure().toMillis() / 1e3, slowest.name);
  }

  /** Stops the writers, then lets the idling sessions verify their views. */
  public void end() throws InterruptedException {
    roundContext.over().countDown();
    await(writers);
    roundContext.quiet().countDown();
    await(watchers);
  }

  private void await(List<Future<Void>> clients) throws InterruptedException {
    long deadline = System.nanoTime() + MAX_END.toNanos();
    for (Future<Void> client : clients) {
      try {
        client.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException hangs) {
        roundContext.recorder().complain("the load", "all", "a client did not end in " + MAX_END);
      } catch (ExecutionException broken) {
        throw new IllegalStateException("a client is broken", broken.getCause());
      }
    }
  }

  @Override
  public void close() {
    roundContext.over().countDown();
    roundContext.quiet().countDown();
    threads.shutdownNow();
  }
}
