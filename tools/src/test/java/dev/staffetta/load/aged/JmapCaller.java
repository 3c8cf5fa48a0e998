package dev.staffetta.load.aged;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.stream.Stream;

/** Calls single JMAP methods in one account, and fails on any error. */
record JmapCaller(WebClient web, String accountId) {
  private static final String MAIL = "urn:ietf:params:jmap:mail";

  static JmapCaller open(ServerProcess node, FilledAccount account)
      throws IOException, InterruptedException {
    WebClient web =
        WebClient.of(node.ports().web(), node.directory(), node.name())
            .as(account.address(), FilledAccount.PASSWORD);
    return new JmapCaller(
        web,
        WebClient.json(web.send(web.request("/jmap/session")))
            .required("primaryAccounts")
            .required(MAIL)
            .asText());
  }

  /**
   * Takes the arguments without their braces, and with single quotes. A value that is a JSON node
   * brings its own quotes.
   */
  @FormatMethod
  JsonNode call(String method, @FormatString String arguments, Object... values)
      throws IOException, InterruptedException {
    String request =
        "{'using':['urn:ietf:params:jmap:core','%s'],'methodCalls':[['%s',{'accountId':'%s',%s},'0']]}"
            .formatted(MAIL, method, accountId, String.format(arguments, values));
    HttpResponse<String> response =
        web.send(
            web.request("/jmap/api")
                .timeout(FilledAccount.TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(request.replace('\'', '"'))));
    if (response.statusCode() == 200) {
      JsonNode first = WebClient.json(response).at("/methodResponses/0");
      if (first.path(0).asText().equals(method)
          && Stream.of("notCreated", "notUpdated", "notDestroyed", "notFound")
              .allMatch(errors -> first.path(1).path(errors).isEmpty())) {
        return first.path(1);
      }
    }
    throw new IOException(method + ": HTTP " + response.statusCode() + " " + response.body());
  }

  JsonNode mailboxId(String role) throws IOException, InterruptedException {
    return call("Mailbox/query", "'filter':{'role':'%s'}", role).requiredAt("/ids/0");
  }

  /** The arguments of a query for INBOX, newest first. */
  String inboxQuery() throws IOException, InterruptedException {
    return "'filter':{'inMailbox':%s},'sort':[{'property':'receivedAt','isAscending':false}]"
        .formatted(mailboxId("inbox"));
  }

  JsonNode newestEmailId() throws IOException, InterruptedException {
    return call("Email/query", "%s,'limit':1", inboxQuery()).requiredAt("/ids/0");
  }

  JsonNode state(String type) throws IOException, InterruptedException {
    return call(type + "/get", "'ids':[]").required("state");
  }

  /** Returns the blob id. */
  JsonNode upload(String message) throws IOException, InterruptedException {
    String url =
        WebClient.json(web.send(web.request("/jmap/session")))
            .required("uploadUrl")
            .asText()
            .replace("{accountId}", accountId);
    return WebClient.json(
            web.send(
                web.request(URI.create(url).getPath())
                    .header("Content-Type", "message/rfc822")
                    .POST(BodyPublishers.ofString(message))))
        .required("blobId");
  }
}
