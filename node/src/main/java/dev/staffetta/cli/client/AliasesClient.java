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
  private final AdminConnection node;

  AliasesClient(AdminConnection node) {
    this.node = node;
  }

  /** An alias and where it leads. */
  public record Alias(
      String address,
      List<String> targets,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ListSettings> list) {}

  /** What makes an alias a distribution list. */
  public record ListSettings(
      String post, List<String> senders, boolean listId, String name, boolean rewriteFrom) {
    public static final ListSettings NONE = new ListSettings("anyone", List.of(), false, "", false);
  }

  public Alias alias(String address) throws CommandFailedException {
    return AdminJson.readResponse(node.call("GET", "/v1/aliases/" + segment(address)), Alias.class);
  }

  /** Changes the given list settings, and keeps the others. */
  public Alias changeList(String address, Map<String, Object> changes)
      throws CommandFailedException {
    return AdminJson.readResponse(
        node.call("PATCH", "/v1/aliases/" + segment(address) + "/list", changes), Alias.class);
  }

  /** Passes on the aliases that begin with a prefix, or all, as they arrive. */
  public void forEachAlias(Optional<String> domain, Optional<String> prefix, Consumer<Alias> action)
      throws CommandFailedException {
    node.forEach("/v1/aliases", domain, prefix, Alias[].class, action);
  }

  /** Leads an address to these and nobody else. */
  public void setAlias(String address, List<String> targets) throws CommandFailedException {
    node.call("PUT", "/v1/aliases/" + segment(address), Map.of("targets", targets));
  }

  /** Leads an address to these too; tells where all it leads now. */
  public Alias addAlias(String address, List<String> targets) throws CommandFailedException {
    String path = "/v1/aliases/" + segment(address);
    return AdminJson.readResponse(node.call("POST", path, Map.of("targets", targets)), Alias.class);
  }

  public void removeAlias(String address) throws CommandFailedException {
    node.call("DELETE", "/v1/aliases/" + segment(address));
  }

  /**
   * An account whose mail goes elsewhere.
   *
   * @param keep whether a copy stays
   */
  public record Forward(String address, List<String> targets, boolean keep) {}

  public List<Forward> forwards(Optional<String> domain) throws CommandFailedException {
    List<Forward> forwards = new ArrayList<>();
    node.forEach("/v1/forwards", domain, Optional.empty(), Forward[].class, forwards::add);
    return forwards;
  }

  /**
   * Sends an account's mail elsewhere.
   *
   * @param replaces whether it goes no more to where it went
   */
  public void forward(String address, List<String> targets, boolean keeps, boolean replaces)
      throws CommandFailedException {
    String path = "/v1/forwards/" + segment(address);
    node.call(replaces ? "PUT" : "POST", path, Map.of("targets", targets, "keep", keeps));
  }

  public void removeForward(String address) throws CommandFailedException {
    node.call("DELETE", "/v1/forwards/" + segment(address));
  }
}
