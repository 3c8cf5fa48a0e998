package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.staffetta.admin.endpoint.AdminJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The admin API client for aliases and account forwarding. */
public final class AliasesClient {
  private final AdminConnection connection;

  AliasesClient(AdminConnection connection) {
    this.connection = connection;
  }

  /** An alias with its targets and list settings. */
  public record Alias(
      String address,
      List<String> targets,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ListSettings> list) {}

  /** The distribution list settings of an alias. */
  public record ListSettings(
      String post, List<String> senders, boolean listId, String name, boolean rewriteFrom) {
    public static final ListSettings NONE = new ListSettings("anyone", List.of(), false, "", false);
  }

  public Alias alias(String address) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", "/v1/aliases/" + segment(address)), Alias.class);
  }

  /** Changes the given list settings, and keeps the others. */
  public Alias changeList(String address, Map<String, Object> changes)
      throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("PATCH", "/v1/aliases/" + segment(address) + "/list", changes),
        Alias.class);
  }

  /** Passes each alias, optionally filtered by domain and prefix, to the action as it arrives. */
  public void forEachAlias(Optional<String> domain, Optional<String> prefix, Consumer<Alias> action)
      throws CommandFailedException {
    connection.forEach("/v1/aliases", domain, prefix, Alias[].class, action);
  }

  /** Creates an alias, or replaces its targets. */
  public void setAlias(String address, List<String> targets) throws CommandFailedException {
    connection.call("PUT", "/v1/aliases/" + segment(address), Map.of("targets", targets));
  }

  /** Adds targets to an alias, and returns it with all its targets. */
  public Alias addAlias(String address, List<String> targets) throws CommandFailedException {
    String path = "/v1/aliases/" + segment(address);
    return AdminJson.readResponse(
        connection.call("POST", path, Map.of("targets", targets)), Alias.class);
  }

  public void removeAlias(String address) throws CommandFailedException {
    connection.call("DELETE", "/v1/aliases/" + segment(address));
  }

  /**
   * An account's forwarding.
   *
   * @param keep whether the account keeps a copy
   */
  public record Forward(String address, List<String> targets, boolean keep) {}

  public List<Forward> forwards(Optional<String> domain) throws CommandFailedException {
    List<Forward> forwards = new ArrayList<>();
    connection.forEach("/v1/forwards", domain, Optional.empty(), Forward[].class, forwards::add);
    return forwards;
  }

  /**
   * Forwards an account's mail.
   *
   * @param replaces whether to replace the existing targets instead of adding to them
   */
  public void forward(String address, List<String> targets, boolean keepsCopy, boolean replaces)
      throws CommandFailedException {
    String path = "/v1/forwards/" + segment(address);
    connection.call(replaces ? "PUT" : "POST", path, Map.of("targets", targets, "keep", keepsCopy));
  }

  public void removeForward(String address) throws CommandFailedException {
    connection.call("DELETE", "/v1/forwards/" + segment(address));
  }
}
