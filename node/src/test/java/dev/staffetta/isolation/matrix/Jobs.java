package dev.staffetta.isolation.matrix;

import static dev.staffetta.isolation.matrix.Scene.Step.CREATE;
import static dev.staffetta.isolation.matrix.Scene.Step.USE;
import static dev.staffetta.isolation.matrix.Scene.isAccepted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.isolation.matrix.Credential.Probe;
import dev.staffetta.migrate.FakeImapServer;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The rows for which the cluster connects to another server by itself. */
final class Jobs {
  private Jobs() {}

  static Probe push(Scene scene) throws Exception {
    BlockingQueue<String> pushed = new LinkedBlockingQueue<>();
    String url = scene.site.addPushEndpoint(scene.domain, pushed::add);
    String id =
        scene
            .jmap(
                CREATE,
                "PushSubscription/set",
                "'create':{'a':{'deviceClientId':'phone','url':'" + url + "'}}")
            .at("/created/a/id")
            .asText();
    String verification = pushed.poll(Scene.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(verification).as("the verification code").isNotNull();
    String code = WebClient.json(verification).path("verificationCode").asText();
    scene.jmap(
        CREATE,
        "PushSubscription/set",
        "'update':{'%s':{'verificationCode':'%s'}}".formatted(id, code));
    return () -> {
      pushed.clear();
      scene.deliver();
      return Scene.happens(() -> !pushed.isEmpty());
    };
  }

  static Probe migration(Scene scene) throws IOException {
    FakeImapServer old = scene.site.closeLater(new FakeImapServer());
    NavigableMap<Long, String> inbox = old.folder("INBOX", "");
    String path = "/v1/domains/" + scene.domain + "/migration";
    scene
        .operator(CREATE)
        .ok("PUT " + path, "{'host':'127.0.0.1','tls':'none','port':" + old.port() + "}");
    scene.operator(CREATE).ok("POST " + path + "/accounts", scene.address + ",secret");
    return () -> {
      inbox.put(inbox.size() + 1L, "old " + inbox.size());
      ApiClient operator = scene.operator(USE);
      return isAccepted(operator.send("POST " + path + "/sync", ""))
          && await()
                  .atMost(Scene.TIMEOUT)
                  .until(
                      () -> operator.ok("GET " + path + "/accounts").at("/accounts/0"),
                      Jobs::hasRun)
                  .path("messages")
                  .asInt()
              == inbox.size();
    };
  }

  /** An account is due until its run has ended. */
  private static boolean hasRun(JsonNode status) {
    return !status.hasNonNull("nextRun")
        || Instant.parse(status.get("nextRun").asText()).isAfter(Instant.now().plusSeconds(60));
  }
}
