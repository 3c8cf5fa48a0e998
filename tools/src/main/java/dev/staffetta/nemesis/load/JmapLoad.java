package dev.staffetta.nemesis.load;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.Operation;
import dev.staffetta.nemesis.history.Outcome;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Uploads and imports messages by JMAP, and reads each back. The imports go into the history, so
 * the IMAP clients' reads check them too.
 */
final class JmapLoad extends LoadClient {
  private static final int MESSAGES_PER_SESSION = 10;

  /** TLS is slow without the optimizing compiler. */
  private static final int MAX_BYTES = 300_000;

  private static final String MAIL = "urn:ietf:params:jmap:mail";
  private static final List<String> TEMPORARY =
      List.of("HTTP 503", "HTTP 429", "serverUnavailable");

  private final WebClient web;
  private WebClient user;
  private String accountId = "";

  JmapLoad(String name, NodeAddress node, WebClient web, RoundContext roundContext, long seed) {
    super(name, List.of(node), roundContext, seed);
    this.web = web;
    this.user = web;
  }

  @Override
  void session() throws IOException, InterruptedException {
    String account = roundContext.anyAccount(random);
    user = web.as(account, roundContext.password());
    accountId =
        WebClient.json(ok(user.send(user.request("/jmap/session"))))
            .path("primaryAccounts")
            .path(MAIL)
            .asText();
    Map<String, String> mailboxes = new HashMap<>();
    for (JsonNode mailbox : call("Mailbox/get", "'properties':['name']").path("list")) {
      mailboxes.put(
          mailbox.path("name").asText().toUpperCase(Locale.ROOT), mailbox.path("id").asText());
    }
    for (int i = 0; i < MESSAGES_PER_SESSION && roundContext.goesOn(); i++) {
      Folder folder = RoundContext.anyFolder(account, random);
      importOne(folder, mailboxes.getOrDefault(folder.name().toUpperCase(Locale.ROOT), "missing"));
    }
  }

  private void importOne(Folder folder, String mailboxId) throws IOException, InterruptedException {
    SelfCheckingMessage message =
        SelfCheckingMessage.ofSize(random, Math.min(RealisticMail.size(random), MAX_BYTES));
    HttpRequest.Builder upload =
        user.request("/jmap/upload/" + accountId)
            .header("Content-Type", "message/rfc822")
            .POST(HttpRequest.BodyPublishers.ofByteArray(message.bytes()));
    String blobId = WebClient.json(ok(user.send(upload))).path("blobId").asText();
    // Most of the time is spent here, so that most faults find a blob that no message refers to.
    roundContext.pause(random.nextInt(800));
    long began = now();
    Outcome outcome = Outcome.UNKNOWN;
    JsonNode imported;
    try {
      imported =
          call(
              "Email/import",
              "'emails':{'m':{'blobId':'%s','mailboxIds':{'%s':true}}}"
                  .formatted(blobId, mailboxId));
      if (!imported.path("created").has("m")) {
        throw new UnexpectedReplyException("Email/import", imported.toString());
      }
      outcome = Outcome.DONE;
    } finally {
      roundContext
          .recorder()
          .add(
              new Operation.Delivery(
                  attempt(began, outcome),
                  message.token(),
                  List.of(folder),
                  Set.of(),
                  OptionalLong.empty()));
    }
    readBack(message, imported.at("/created/m/id").asText(), imported.path("oldState").asText());
  }

  /** Another client may remove the message at any time, so what is found last decides. */
  private void readBack(SelfCheckingMessage message, String id, String stateBefore)
      throws IOException, InterruptedException {
    JsonNode changes = call("Email/changes", "'sinceState':'" + stateBefore + "'");
    JsonNode found = call("Email/get", "'ids':['" + id + "'],'properties':['blobId']").path("list");
    if (found.isEmpty()) {
      return;
    }
    if (!changes.path("hasMoreChanges").asBoolean(true) && !changes.toString().contains(id)) {
      complain("Email/changes omits the new message " + id + ": " + changes);
    }
    String blob = accountId + "/" + found.get(0).path("blobId").asText();
    HttpResponse<String> download =
        user.send(user.request("/jmap/download/" + blob + "/m.eml?accept=message/rfc822"));
    if (download.statusCode() != 404 && !ok(download).equals(message.text())) {
      complain("the download of " + message.token() + " is not what was uploaded");
    }
  }

  /** The result of one method call, whose arguments have single quotes. */
  private JsonNode call(String method, String arguments) throws IOException, InterruptedException {
    String request =
        "{'using':['urn:ietf:params:jmap:core','%s'],'methodCalls':[['%s',{'accountId':'%s',%s},'c']]}"
            .formatted(MAIL, method, accountId, arguments);
    JsonNode response =
        WebClient.json(ok(user.jmap(request.replace('\'', '"')))).at("/methodResponses/0");
    boolean mustResynchronize = response.at("/1/type").asText().equals("cannotCalculateChanges");
    if (!response.path(0).asText().equals(method) && !mustResynchronize) {
      throw new UnexpectedReplyException(method, response.toString());
    }
    return response.path(1);
  }

  private static String ok(HttpResponse<String> response) throws UnexpectedReplyException {
    if (response.statusCode() / 100 != 2) {
      throw new UnexpectedReplyException(
          response.uri().getPath(), "HTTP " + response.statusCode() + " " + response.body());
    }
    return response.body();
  }

  @Override
  boolean isTemporary(String reply) {
    return TEMPORARY.stream().anyMatch(reply::contains);
  }
}
