package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.check.CheckPlan;
import dev.staffetta.check.CheckProgress;
import dev.staffetta.check.Side;
import java.util.Optional;
import java.util.stream.Stream;

/** The admin API's calls for checking the store. */
public final class StoreCheckClient {

  private static final String PATH = "/v1/store/check";

  private final AdminConnection connection;

  StoreCheckClient(AdminConnection connection) {
    this.connection = connection;
  }

  public CheckPlan plan(Optional<String> account) throws CommandFailedException {
    return call("GET", PATH, Stream.of(parameter("account", account)), CheckPlan.class);
  }

  public CheckProgress start(
      int partition,
      Optional<String> account,
      Optional<String> domain,
      boolean repairs,
      Optional<Side> trusted)
      throws CommandFailedException {
    return call(
        "POST",
        PATH,
        Stream.of(
            Optional.of("partition=" + partition),
            parameter("account", account),
            parameter("domain", domain),
            Optional.of("repair=" + repairs),
            parameter("trust", trusted.map(Side::toString))),
        CheckProgress.class);
  }

  public CheckProgress poll(int partition, String run, long position)
      throws CommandFailedException {
    return call(
        "GET",
        PATH + "/findings",
        Stream.of(
            Optional.of("partition=" + partition),
            parameter("run", Optional.of(run)),
            Optional.of("position=" + position)),
        CheckProgress.class);
  }

  private <T> T call(String method, String path, Stream<Optional<String>> parameters, Class<T> type)
      throws CommandFailedException {
    try {
      return AdminJson.readResponse(
          connection.call(method, path + AdminConnection.query(parameters)), type);
    } catch (CommandFailedException e) {
      // The answer of release 0.3.0.
      if (e.getMessage().contains("no such path in the admin API")) {
        throw new CommandFailedException(
            "this node is not upgraded yet; run the command on one that is, or name it with --url",
            e);
      }
      throw e;
    }
  }
}
