package dev.staffetta.cli.client;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.mail.SpamModelRoutes.SpamTrainingLimits;
import dev.staffetta.inbound.spamtraining.ClusterSpamTraining.ModelStatus;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Map;

/** The admin API client for the cluster's spam model. */
public final class SpamModelClient {
  private static final String MODEL = "/v1/spam-model";
  private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(5);

  private final AdminConnection connection;

  SpamModelClient(AdminConnection connection) {
    this.connection = connection;
  }

  public ModelStatus status() throws CommandFailedException {
    return AdminJson.readResponse(call("GET", MODEL), ModelStatus.class);
  }

  public void reset() throws CommandFailedException {
    call("DELETE", MODEL);
  }

  public SpamTrainingLimits limits() throws CommandFailedException {
    return AdminJson.readResponse(call("GET", MODEL + "/limits"), SpamTrainingLimits.class);
  }

  /** Records a run in the audit log, which does not list its messages. */
  public void beginTraining(int spam, int ham) throws CommandFailedException {
    connection.call("POST", MODEL + "/training", Map.of("spam", spam, "ham", ham));
  }

  public void train(byte[] message, boolean isSpam) throws CommandFailedException {
    connection.call(
        "POST",
        MODEL + "/samples?kind=" + (isSpam ? "spam" : "ham"),
        BodyPublishers.ofByteArray(message),
        UPLOAD_TIMEOUT);
  }

  private String call(String method, String path) throws CommandFailedException {
    try {
      return connection.call(method, path);
    } catch (CommandFailedException e) {
      throw AdminConnection.explainMissingRoute(e);
    }
  }
}
