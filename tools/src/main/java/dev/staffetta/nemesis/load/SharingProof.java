package dev.staffetta.nemesis.load;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One round's checks of sharing: moves between two accounts lose nothing, and a revoked grant ends
 * a session on another node. It complains to the round's recorder. Thread-safe.
 */
public final class SharingProof {
  static final String MEMBER = "member@example.com";

  private static final String TEAM = "team@example.com";
  private static final Duration RETRIES_FOR = Duration.ofSeconds(75);
  private static final int RETRY_MILLIS = 300;

  /** Twice the five seconds that are promised, for a machine under load. */
  private static final Duration REVOKED_WITHIN = Duration.ofSeconds(10);

  private final RoundContext roundContext;
  private final List<NodeAddress> nodes;
  private final String folder;
  private final String previousFolder;
  private final Map<String, MovedMessage> messages = new ConcurrentHashMap<>();
  private final AtomicInteger moves = new AtomicInteger();

  private interface Step {
    void run() throws IOException;
  }

  public SharingProof(RoundContext roundContext, List<NodeAddress> nodes, int round) {
    this.roundContext = roundContext;
    this.nodes = List.copyOf(nodes);
    this.folder = "Moves" + round;
    this.previousFolder = "Moves" + (round - 1);
  }

  /** The file for {@code staffetta apply} that adds the two accounts. */
  public static String accounts(String password) {
    return "domains: {example.com: {accounts: {%s: {initial-password: %s}, %s: {initial-password: %s}}}}"
        .formatted(MEMBER, password, TEAM, password);
  }

  /** Creates the round's folders in place of the previous round's, and shares the team's. */
  public void prepare() throws InterruptedException {
    retry(
        () -> {
          try (ImapClient member = logIn(nodes.get(0), MEMBER);
              ImapClient team = logIn(nodes.get(0), TEAM)) {
            member.command("DELETE " + previousFolder);
            team.command("DELETE " + previousFolder);
            member.command("CREATE " + folder);
            member.ok("EXAMINE " + folder);
            team.command("CREATE " + folder);
            team.ok("SETACL " + folder + " " + MEMBER + " lrswite");
          }
          for (NodeAddress node : nodes) {
            try (ImapClient member = logIn(node, MEMBER)) {
              member.ok("EXAMINE " + folder(true));
            }
          }
        });
  }

  /** Checks the round, once the load has ended and the cluster is whole. */
  public void check() throws InterruptedException {
    retry(this::checkMessages);
    retry(this::checkRevocation);
  }

  /** How many moves were acknowledged. */
  public int moves() {
    return moves.get();
  }

  /** The folder's name as the team member sees it. */
  String folder(boolean isInTeam) {
    return isInTeam ? "\"Other Users/" + TEAM + "/" + folder + "\"" : folder;
  }

  void record(MovedMessage message) {
    messages.put(message.token(), message);
  }

  void countMove() {
    moves.incrementAndGet();
  }

  ImapClient logIn(NodeAddress node, String account) throws IOException {
    ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE);
    try {
      imap.login(account, roundContext.password());
      return imap;
    } catch (IOException e) {
      imap.close();
      throw e;
    }
  }

  /** A move without a reply may still be running, so one account is read before and after. */
  private void checkMessages() throws IOException {
    Multiset<String> before = read(MEMBER);
    Multiset<String> inTeam = read(TEAM);
    Multiset<String> after = read(MEMBER);
    Set<String> inBoth = Sets.intersection(after.elementSet(), inTeam.elementSet());
    if (!inBoth.isEmpty()) {
      throw new IOException("the interrupted moves of " + inBoth + " are not completed");
    }
    messages.forEach(
        (token, message) ->
            message
                .violation(Math.max(before.count(token), after.count(token)), inTeam.count(token))
                .ifPresent(this::complain));
  }

  private Multiset<String> read(String account) throws IOException {
    Multiset<String> tokens = HashMultiset.create();
    try (ImapClient imap = logIn(nodes.get(0), account)) {
      imap.ok("EXAMINE " + folder);
      for (String response : imap.ok("UID FETCH 1:* BODY.PEEK[]").untagged()) {
        int literal = response.indexOf('}');
        if (literal >= 0) {
          String text = response.substring(literal + 1, response.lastIndexOf(')'));
          SelfCheckingMessage.token(text).ifPresent(tokens::add);
          if (!SelfCheckingMessage.isWhole(text)) {
            complain(account + " has a damaged message: " + SelfCheckingMessage.token(text));
          }
        }
      }
    }
    return tokens;
  }

  private void checkRevocation() throws IOException {
    try (ImapClient team = logIn(nodes.get(0), TEAM);
        ImapClient member =
            new ImapClient(nodes.get(nodes.size() - 1).ports().imap(), REVOKED_WITHIN)) {
      team.ok("SETACL " + folder + " " + MEMBER + " lr");
      member.login(MEMBER, roundContext.password());
      member.ok("EXAMINE " + folder(true));
      member.idle();
      team.ok("DELETEACL " + folder + " " + MEMBER);
      try {
        String response;
        do {
          response = member.readResponse();
        } while (!response.startsWith("* BYE"));
      } catch (SocketTimeoutException stillOpen) {
        complain("a session was still open " + REVOKED_WITHIN + " after its grant was revoked");
      }
    }
  }

  private void retry(Step step) throws InterruptedException {
    long deadline = System.nanoTime() + RETRIES_FOR.toNanos();
    while (true) {
      try {
        step.run();
        return;
      } catch (IOException notYet) {
        if (System.nanoTime() > deadline) {
          complain("still failing after " + RETRIES_FOR + ": " + notYet);
          return;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  private void complain(String what) {
    roundContext.recorder().complain("sharing", "any", what);
  }
}
