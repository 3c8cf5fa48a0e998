package dev.staffetta.nemesis.load;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.history.Folder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Renames one account within and across domains, and suspends and resumes it, while others deliver
 * to its first address. After each change it logs in on a random node and records the INBOX, so the
 * history checker sees any message that is lost or duplicated and any UID that changes.
 *
 * <p>A request that got no answer may take effect much later. So the client asks for the account's
 * state before it acts, and again before it complains of a login.
 */
public final class IdentityLoad implements Callable<Void> {

  /** The second domain, for renames across domains. */
  public static final String OTHER_DOMAIN = "example.org";

  private static final Duration RESTORES_WITHIN = Duration.ofSeconds(75);
  private static final int RETRY_MILLIS = 300;

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(2))
          .build();
  private final String account;
  private final List<String> addresses;
  private final List<NodeAddress> nodes;
  private final String token;
  private final RoundContext roundContext;
  private final Random random;
  private final AtomicInteger renames = new AtomicInteger();
  private final AtomicInteger suspensions = new AtomicInteger();

  /**
   * @param account its first address, which it has again when the round ends
   * @param token of the admin API
   */
  public IdentityLoad(
      String account, List<NodeAddress> nodes, String token, RoundContext roundContext, long seed) {
    String localPart = account.substring(0, account.indexOf('@'));
    this.account = account;
    this.addresses = List.of(account, "new-" + account, localPart + "@" + OTHER_DOMAIN);
    this.nodes = List.copyOf(nodes);
    this.token = token;
    this.roundContext = roundContext;
    this.random = new Random(seed);
  }

  private record State(String address, boolean isSuspended) {}

  @Override
  public Void call() throws InterruptedException {
    while (roundContext.goesOn()) {
      try {
        changeAndLogIn();
      } catch (IOException notNow) {
        roundContext.pause(RETRY_MILLIS);
      }
    }
    restore();
    return null;
  }

  /** How many renames were acknowledged. */
  public int renames() {
    return renames.get();
  }

  /** How many suspensions were acknowledged. */
  public int suspensions() {
    return suspensions.get();
  }

  String account() {
    return account;
  }

  private void changeAndLogIn() throws IOException, InterruptedException {
    State before = state();
    State after;
    // A suspended account is renamed too, and must stay suspended.
    if (random.nextBoolean()) {
      List<String> others =
          addresses.stream().filter(other -> !other.equals(before.address())).toList();
      after = new State(others.get(random.nextInt(others.size())), before.isSuspended());
      rename(before.address(), after.address());
      renames.incrementAndGet();
    } else {
      after = new State(before.address(), !before.isSuspended());
      setSuspended(after);
      suspensions.addAndGet(after.isSuspended() ? 1 : 0);
    }
    logIn(after);
  }

  private void logIn(State expected) throws IOException, InterruptedException {
    NodeAddress node = anyNode();
    String outcome = "succeeded";
    try (FolderSession session =
        new FolderSession("identity", node, roundContext, expected.address())) {
      session.select(new Folder(account, "INBOX"), false);
    } catch (UnexpectedReplyException refused) {
      if (FolderSession.isTemporary(refused.reply()) || refused.reply().contains("BYE")) {
        throw refused;
      }
      outcome = refused.reply();
    }
    boolean isRight =
        expected.isSuspended() ? outcome.contains("[CONTACTADMIN]") : outcome.equals("succeeded");
    if (!isRight && state().equals(expected)) {
      roundContext
          .recorder()
          .complain("identity", node.name(), "the login to " + expected + ": " + outcome);
    }
  }

  /**
   * Leaves the account as the final reader expects it. The rename completes one that is pending.
   */
  private void restore() throws InterruptedException {
    long deadline = System.nanoTime() + RESTORES_WITHIN.toNanos();
    while (true) {
      try {
        State last = state();
        rename(last.address(), account);
        if (last.isSuspended()) {
          setSuspended(new State(account, false));
        }
        return;
      } catch (IOException notYet) {
        if (System.nanoTime() > deadline) {
          roundContext
              .recorder()
              .complain("identity", "all", account + " cannot be restored: " + notYet);
          return;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  private State state() throws IOException, InterruptedException {
    for (String address : addresses) {
      HttpResponse<String> response = send("GET", address + "/suspension", "");
      if (response.statusCode() != 404) {
        return new State(
            address,
            AdminJson.read(requireOk(response), JsonNode.class).path("suspended").asBoolean());
      }
    }
    throw new IOException(account + " has none of its addresses");
  }

  private void rename(String from, String to) throws IOException, InterruptedException {
    requireOk(send("POST", from + "/rename", AdminJson.write(Map.of("to", to))));
  }

  private void setSuspended(State wanted) throws IOException, InterruptedException {
    String body = AdminJson.write(Map.of("inbound", random.nextBoolean() ? "keep" : "defer"));
    requireOk(
        wanted.isSuspended()
            ? send("PUT", wanted.address() + "/suspension", body)
            : send("DELETE", wanted.address() + "/suspension", ""));
  }

  /** An address may be stale (404), and the cluster unavailable (503); nothing else is refused. */
  private String requireOk(HttpResponse<String> response) throws IOException {
    if (response.statusCode() == 200) {
      return response.body();
    }
    String what = response.request() + ": " + response.statusCode() + " " + response.body();
    if (response.statusCode() != 404 && response.statusCode() != 503) {
      roundContext.recorder().complain("identity", "any", what);
    }
    throw new IOException(what);
  }

  private HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    URI url = URI.create("http://127.0.0.1:" + anyNode().ports().admin() + "/v1/accounts/" + path);
    return http.send(
        HttpRequest.newBuilder(url)
            .header("Authorization", "Bearer " + token)
            .timeout(Duration.ofSeconds(25))
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private NodeAddress anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }
}
