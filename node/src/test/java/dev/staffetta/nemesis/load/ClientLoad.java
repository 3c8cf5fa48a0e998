package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.web.WebClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

  /** These clients probe; the others make the load. */
  private static final int IDENTITY_SLOWDOWN = 4;

  private final RoundContext scene;
  private final int each;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Void>> changing = new ArrayList<>();
  private final List<Future<Void>> following = new ArrayList<>();
  private final List<LoadClient> roaming = new ArrayList<>();

  /**
   * Starts them.
   *
   * @param each how many clients that change folders, and that follow one, are on each node
   */
  public ClientLoad(RoundContext scene, List<NodeAddress> nodes, int each, Random dice) {
    this.scene = scene;
    this.each = each;
    nodes.forEach(node -> join(node, dice));
  }

  /** Starts clients on one more node. */
  public void join(NodeAddress node, Random dice) {
    String at = "-" + node.name().replace("node", "");
    List<NodeAddress> here = List.of(node);
    changing.add(threads.submit(new SmtpLoad("smtp" + at, here, scene, dice.nextLong())));
    changing.add(threads.submit(new Pop3Load("pop3" + at, here, scene, dice.nextLong())));
    for (int i = 0; i < each; i++) {
      char letter = (char) ('a' + i);
      changing.add(
          threads.submit(new ImapLoad("imap" + at + letter, here, scene, dice.nextLong())));
      Folder folder = RoundContext.anyFolder(scene.anyAccount(dice), dice);
      following.add(
          threads.submit(
              new IdleSessionClient(
                  "follower" + at + letter, node, scene, folder, dice.nextLong())));
    }
  }

  /** Starts a client on one node that appends to one account all the time. */
  public void append(NodeAddress node, String account, Random dice) {
    append(node, account, Appender.Pace.BUSY, dice);
  }

  /** The same with small messages, at a lower rate. */
  public void appendSmall(NodeAddress node, String account, Random dice) {
    append(node, account, Appender.Pace.LIGHT, dice);
  }

  private void append(NodeAddress node, String account, Appender.Pace pace, Random dice) {

    String name = "appender-" + node.name().replace("node", "") + "-" + account;
    changing.add(threads.submit(new Appender(name, node, scene, account, pace, dice.nextLong())));
  }

  /** Starts a session on one node that idles in an account's INBOX. */
  public void follow(NodeAddress node, String account, Random dice) {
    String name = "follower-" + node.name().replace("node", "") + "-" + account;
    following.add(
        threads.submit(
            new IdleSessionClient(
                name, node, scene, new Folder(account, "INBOX"), dice.nextLong())));
  }

  /** Starts a JMAP client on one node, whose certificate is below {@code data}. */
  public void useJmap(NodeAddress node, Path data, Random dice) {
    WebClient web = WebClient.of(node.ports().web(), data, node.name());
    changing.add(
        threads.submit(new JmapLoad("jmap-" + node.name(), node, web, scene, dice.nextLong())));
  }

  /** Starts a client on one node that edits an account's Sieve script, and mails the account. */
  public void useSieve(NodeAddress node, int port, String account, Random dice) {
    changing.add(threads.submit(new SieveLoad(node, port, scene, account, dice.nextLong())));
  }

  /** Starts a client on one node that measures how long writes to an account pause. */
  public WritePauseProbe probe(NodeAddress node, String account, Random dice) {
    WritePauseProbe probe = new WritePauseProbe(node, scene, account, dice.nextLong());
    changing.add(threads.submit(probe));
    return probe;
  }

  /** Starts a session that appends one message at a given delay after a signal. */
  public void appendLater(
      NodeAddress node, String account, CountDownLatch told, int laterMillis, Random dice) {
    String name = "late-" + node.name().replace("node", "") + "-" + laterMillis;
    changing.add(
        threads.submit(
            new LateAppender(name, node, scene, account, told, laterMillis, dice.nextLong())));
  }

  /** Starts a client of each protocol that fails over between nodes. */
  public void roam(String name, List<NodeAddress> nodes, Random dice) {
    List<LoadClient> clients =
        List.of(
            new SmtpLoad("smtp-" + name, nodes, scene, dice.nextLong()),
            new Pop3Load("pop3-" + name, nodes, scene, dice.nextLong()),
            new ImapLoad("imap-" + name, nodes, scene, dice.nextLong()));
    roaming.addAll(clients);
    clients.forEach(client -> changing.add(threads.submit(client)));
  }

  /** Starts a client that renames and suspends an account, and one on each node that mails it. */
  public void changeIdentity(IdentityLoad client, List<NodeAddress> nodes, Random dice) {
    changing.add(threads.submit(client));
    RoundContext toOne = scene.withAccounts(List.of(client.account()));
    for (NodeAddress node : nodes) {
      changing.add(
          threads.submit(
              new SmtpLoad("smtp-identity-" + node.name(), List.of(node), toOne, dice.nextLong())
                  .slowed(IDENTITY_SLOWDOWN)));
    }
  }

  /** Starts a client on each node that moves messages between two accounts. */
  public void moveBetweenAccounts(SharingProof proof, List<NodeAddress> nodes, long seed) {
    Random dice = new Random(seed);
    for (NodeAddress node : nodes) {
      changing.add(threads.submit(new CrossAccountMoveLoad(node, scene, proof, dice.nextLong())));
    }
  }

  /** The longest time that a roaming client has spent retrying. */
  public Duration longestRetry() {
    return roaming.stream()
        .map(LoadClient::longestFailure)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  /** Stops the writers, then lets the idling sessions verify their views. */
  public void end() throws InterruptedException {
    scene.over().countDown();
    await(changing);
    scene.quiet().countDown();
    await(following);
  }

  private void await(List<Future<Void>> clients) throws InterruptedException {
    long deadline = System.nanoTime() + MAX_END.toNanos();
    for (Future<Void> client : clients) {
      try {
        client.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException hangs) {
        scene.recorder().complain("the load", "all", "a client did not end in " + MAX_END);
      } catch (ExecutionException broken) {
        throw new IllegalStateException("a client is broken", broken.getCause());
      }
    }
  }

  @Override
  public void close() {
    scene.over().countDown();
    scene.quiet().countDown();
    threads.shutdownNow();
  }
}
