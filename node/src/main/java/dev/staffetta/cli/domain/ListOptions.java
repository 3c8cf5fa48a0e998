package dev.staffetta.cli.domain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that make an alias a distribution list. */
final class ListOptions {
  @Option(
      names = "--post",
      paramLabel = "WHO",
      description = "Who may post: anyone, domain, members, or senders (only those of --sender).")
  private Optional<String> post = Optional.empty();

  @Option(
      names = "--sender",
      paramLabel = "ADDRESS",
      split = ",",
      description =
          "May post too: an address, an alias for its members, or *@DOMAIN. Repeat it for several;"
              + " they replace the earlier ones, and '' removes all.")
  private List<String> senders;

  @Option(
      names = "--list-id",
      negatable = true,
      description = "Add the header fields List-Id and List-Post.")
  private Boolean addsListId;

  @Option(
      names = "--name",
      paramLabel = "TEXT",
      description = "The list's name in List-Id and in a rewritten From.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--rewrite-from",
      negatable = true,
      description =
          "Send as 'Name via list' to outside members if the author's DMARC policy is quarantine"
              + " or reject.")
  private Boolean rewritesFrom;

  /** The options that were given, as fields of the admin API. */
  Map<String, Object> changes() {
    Map<String, Object> changes = new HashMap<>();
    post.ifPresent(posting -> changes.put("post", posting));
    Optional.ofNullable(senders)
        .ifPresent(all -> changes.put("senders", all.stream().filter(s -> !s.isBlank()).toList()));
    Optional.ofNullable(addsListId).ifPresent(adds -> changes.put("listId", adds));
    name.ifPresent(text -> changes.put("name", text));
    Optional.ofNullable(rewritesFrom).ifPresent(rewrites -> changes.put("rewriteFrom", rewrites));
    return changes;
  }
}
