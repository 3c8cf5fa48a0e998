package dev.staffetta.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import dev.staffetta.jmap.account.JmapCapabilities;
import dev.staffetta.web.WebClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** An account that calls JMAP methods. A call is written as a line of the probes is. */
record JmapUser(WebClient web, String accountId) {
  private static final int CALLS_PER_REQUEST = 32;
  private static final String USING =
      JmapCapabilities.ALL.stream().map(c -> "'" + c.uri() + "'").collect(Collectors.joining(","));

  static JmapUser of(WebClient web) throws Exception {
    JsonNode session = WebClient.json(web.send(web.request("/jmap/session")));
    return new JmapUser(web, session.path("accounts").fieldNames().next());
  }

  /** The same user, whose calls go to another's account. */
  JmapUser in(JmapUser owner) {
    return new JmapUser(web, owner.accountId);
  }

  JsonNode session() throws Exception {
    return WebClient.json(web.send(web.request("/jmap/session")));
  }

  /** The status of a POST with a small body. */
  int post(String path) throws Exception {
    return web.send(web.request(path).POST(HttpRequest.BodyPublishers.ofString("x"))).statusCode();
  }

  /** The arguments of the response. */
  JsonNode call(String call) throws Exception {
    return callAll(List.of(call)).get(0);
  }

  /** The arguments of the first response to each. */
  List<JsonNode> callAll(List<String> calls) throws Exception {
    List<JsonNode> answers = new ArrayList<>();
    for (List<String> some : Lists.partition(calls, CALLS_PER_REQUEST)) {
      int first = answers.size();
      HttpResponse<String> response = web.jmap("{" + request(some) + "}");
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      for (JsonNode answer : WebClient.json(response).path("methodResponses")) {
        if (answer.get(2).asInt() == answers.size() - first) {
          answers.add(answer.get(1));
        }
      }
    }
    assertThat(answers).hasSameSizeAs(calls);
    return answers;
  }

  /** The members of a Request object. */
  String request(List<String> calls) {
    List<String> invocations = new ArrayList<>();
    for (String call : calls) {
      String[] parts = call.replace("$ACCOUNT", accountId).split(" ", 2);
      invocations.add("['%s',%s,'%d']".formatted(parts[0], parts[1], invocations.size()));
    }
    return ("'using':[" + USING + "],'methodCalls':" + invocations).replace('\'', '"');
  }

  /** Creates an object, and returns what the server says of it. */
  JsonNode create(String type, String properties) throws Exception {
    String account = type.equals("PushSubscription") ? "" : "'accountId':'$ACCOUNT',";
    JsonNode answer = call(type + "/set {" + account + "'create':{'c':" + properties + "}}");
    assertThat(answer.at("/created/c/id").isTextual()).as("%s", answer).isTrue();
    return answer.at("/created/c");
  }

  HttpResponse<String> download(String account, String blobId) throws Exception {
    return web.send(web.request("/jmap/download/" + account + "/" + blobId + "/name"));
  }
}
