package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gigabytes of realistic mail in accounts that no other client uses. It keeps only the messages'
 * tokens; each message carries the digest of its body.
 */
public final class BulkMail {
  private static final String NAME = "the bulk mail";
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETRY_FOR = Duration.ofMinutes(2);
  private static final int MESSAGES_PER_SESSION = 100;
  private static final int MESSAGES_PER_FETCH = 50;
  private static final int READERS = 4;
  private static final Pattern LITERAL = Pattern.compile("BODY\\[\\] \\{(\\d+)\\}");
  private static final Pattern EXISTS = Pattern.compile("\\* (\\d+) EXISTS");

  /** The node to which an account's connections go. */
  public interface Routing {
    NodeAddress nodeOf(String account) throws InterruptedException;
  }

  private interface AccountTask {
    void run(String account) throws IOException, InterruptedException;
  }

  private final RoundContext round;
  private final Routing routing;
  private final Map<String, Set<String>> acknowledged = new HashMap<>();
  private final Set<String> unanswered = ConcurrentHashMap.newKeySet();
  private final AtomicLong bytes = new AtomicLong();

  /** Creates a sender for the round's accounts. */
  public BulkMail(RoundContext round, Routing routing) {
    this.round = round;
    this.routing = routing;
    round.accounts().forEach(account -> acknowledged.put(account, ConcurrentHashMap.newKeySet()));
  }

  /** Bytes that were acknowledged so far. */
  public long bytes() {
    return bytes.get();
  }

  /** Messages that were acknowledged so far. */
  public int messages() {
    return acknowledged.values().stream().mapToInt(Set::size).sum();
  }

  /** Delivers about this many more bytes by SMTP, in equal shares, one connection per account. */
  public void fill(long moreBytes, long seed) throws IOException, InterruptedException {
    long share = moreBytes / round.accounts().size();
    forEachAccount(
        round.accounts().size(),
        account -> fill(account, share, new Random(seed * 31 + account.hashCode())));
  }

  /** Fetches every message, and records what is missing, damaged or duplicated as a violation. */
  public void verify() throws IOException, InterruptedException {
    forEachAccount(READERS, this::verify);
  }

  private void fill(String account, long share, Random random)
      throws IOException, InterruptedException {
    long left = share;
    long lastSuccess = System.nanoTime();
    while (left > 0) {
      try (SmtpClient smtp =
          new SmtpClient(routing.nodeOf(account).ports().smtp(), REPLY_TIMEOUT)) {
        for (int i = 0; i < MESSAGES_PER_SESSION && left > 0; i++) {
          SelfCheckingMessage message = SelfCheckingMessage.random(random);
          unanswered.add(message.token());
          smtp.send("load@client.example.net", List.of(account), message.bytes());
          unanswered.remove(message.token());
          acknowledged.get(account).add(message.token());
          bytes.addAndGet(message.text().length());
          left -= message.text().length();
          lastSuccess = System.nanoTime();
        }
      } catch (IOException failure) {
        pauseOrGiveUp(failure, lastSuccess);
      }
    }
  }

  private void verify(String account) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      NodeAddress node = routing.nodeOf(account);
      try (ImapClient imap = new ImapClient(node.ports().imap(), REPLY_TIMEOUT)) {
        imap.login(account, round.password());
        compare(account, node, fetchAll(imap));
        return;
      } catch (IOException failure) {
        pauseOrGiveUp(failure, began);
      }
    }
  }

  /** The tokens of the messages whose bodies are intact; any other message is "damaged". */
  private static List<String> fetchAll(ImapClient imap) throws IOException {
    Matcher exists = EXISTS.matcher(String.join("\n", imap.ok("EXAMINE INBOX").untagged()));
    int count = exists.find() ? Integer.parseInt(exists.group(1)) : 0;
    List<String> tokens = new ArrayList<>();
    for (int first = 1; first <= count; first += MESSAGES_PER_FETCH) {
      int last = Math.min(count, first + MESSAGES_PER_FETCH - 1);
      for (String response : imap.ok("FETCH " + first + ":" + last + " BODY.PEEK[]").untagged()) {
        Matcher literal = LITERAL.matcher(response);
        if (literal.find()) {
          String text =
              response.substring(literal.end(), literal.end() + Integer.parseInt(literal.group(1)));
          tokens.add(
              SelfCheckingMessage.token(text)
                  .filter(token -> SelfCheckingMessage.isWhole(text))
                  .orElse("damaged"));
        }
      }
    }
    return tokens;
  }

  private void compare(String account, NodeAddress node, List<String> found) {
    Set<String> missing = new TreeSet<>(acknowledged.get(account));
    List<String> unexpected = new ArrayList<>();
    for (String token : found) {
      if (!missing.remove(token) && !unanswered.remove(token)) {
        unexpected.add(token);
      }
    }
    if (!missing.isEmpty() || !unexpected.isEmpty()) {
      round
          .recorder()
          .complain(NAME, node.name(), account + " lacks " + missing + ", and has " + unexpected);
    }
  }

  private static void pauseOrGiveUp(IOException failure, long sinceNanos)
      throws IOException, InterruptedException {
    if (System.nanoTime() - sinceNanos > RETRY_FOR.toNanos()) {
      throw failure;
    }
    Thread.sleep(500);
  }

  private void forEachAccount(int threads, AccountTask task)
      throws IOException, InterruptedException {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Callable<Void>> tasks = new ArrayList<>();
      for (String account : round.accounts()) {
        tasks.add(
            () -> {
              task.run(account);
              return null;
            });
      }
      for (Future<Void> done : pool.invokeAll(tasks)) {
        done.get();
      }
    } catch (ExecutionException e) {
      throw new IOException(NAME + " failed", e.getCause());
    } finally {
      pool.shutdownNow();
    }
  }
}
