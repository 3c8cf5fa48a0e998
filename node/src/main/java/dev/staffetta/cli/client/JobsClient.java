package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;
import static dev.staffetta.cli.client.AdminConnection.query;
import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.cluster.JobRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The admin API client for background jobs. */
public final class JobsClient {
  private final AdminConnection connection;

  JobsClient(AdminConnection connection) {
    this.connection = connection;
  }

  public JobRoutes.JobList list() throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", "/v1/jobs"), JobRoutes.JobList.class);
  }

  public void pause(String job) throws CommandFailedException {
    connection.call("POST", path(job) + "/pause");
  }

  public void resume(String job) throws CommandFailedException {
    connection.call("POST", path(job) + "/resume");
  }

  /** Retries one task that is set aside, or else all of the job's, and returns their names. */
  public List<String> retry(String job, Optional<String> task) throws CommandFailedException {
    String response =
        connection.call("POST", path(job) + "/retry" + query(Stream.of(parameter("task", task))));
    return AdminJson.readResponse(response, JobRoutes.RetriedTasks.class).tasks();
  }

  private static String path(String job) {
    return "/v1/jobs/" + segment(job);
  }
}
