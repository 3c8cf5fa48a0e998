package dev.staffetta.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import com.google.common.reflect.Reflection;
import dev.staffetta.admin.cluster.AdminOperations;
import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.RouteTable;
import dev.staffetta.model.DomainSetting;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.QueueAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.Uri;
import org.junit.jupiter.api.Test;

/**
 * Compares the route table with the requests in the console's modules. A request is one literal,
 * such as {@code `PUT /v1/aliases/${address}`}; without a method it is a GET.
 */
class ConsoleCoverageTest {
  private static final Path CONSOLE = Path.of("src/main/resources/page/cluster");
  private static final Pattern COMMENT = Pattern.compile("(?s)/\\*\\*.*?\\*/");
  private static final Pattern IMPORT = Pattern.compile("from '\\./([\\w-]+\\.js)'");
  private static final Pattern REQUEST =
      Pattern.compile("['`](?:([A-Z]+) )?(/(?:v1/|metrics|alive)(?:\\$\\{[^}]*}|[\\w./-])*)");
  private static final Pattern LABEL = Pattern.compile("(?m)^  '?([\\w.-]+)'?: \\{");

  /** Operations that only programs use: probes, and the binary steps of commands. */
  private static final Set<String> FOR_PROGRAMS =
      Set.of(
          "checkReady",
          "getOpenApi",
          "reclaimSpace",
          "getReclaim",
          "eraseFiles",
          "getErasure",
          "getSupportBundle",
          "getSecrets",
          "getSpamModel",
          "resetSpamModel",
          "getSpamTrainingLimits",
          "beginSpamTraining",
          "addSpamSample",
          "beginBackup",
          "readBackupRecords",
          "readBackupContents",
          "runBackupTasks",
          "endBackup",
          "planStoreCheck",
          "startStoreCheck",
          "pollStoreCheck",
          "applyRestoreStep",
          "listOutages",
          "planRecovery",
          "listRecoveryNames",
          "startRecovery",
          "getRecovery",
          "beginRestoredFolder",
          "appendRestoredMessages",
          "listImportFolders",
          "beginImport",
          "importChanges",
          "importMessages",
          "listImported",
          "finishImport",
          "beginCollectionImport",
          "listImportedObjects",
          "importObjects",
          "exportMail");

  /** Operations whose job the console does with another one. */
  private static final Map<String, String> EQUIVALENTS =
      Map.of(
          "extendForward",
          "setForward",
          "getRecall",
          "listRecalls",
          "getQueuedMessage",
          "traceOutbound",
          "listPostmasters",
          "getPostmaster",
          "listReportedDomains",
          "listDmarcReports");

  private final RouteTable table = routeTable();

  @Test
  void theConsoleUsesEveryOperationThatIsMeantForPeople() throws IOException {
    Set<String> used =
        requests().stream()
            .flatMap(request -> operation(request).stream())
            .collect(Collectors.toSet());

    assertThat(table.endpoints().stream().map(Endpoint::id).filter(id -> !used.contains(id)))
        .containsExactlyInAnyOrderElementsOf(Sets.union(FOR_PROGRAMS, EQUIVALENTS.keySet()));
    assertThat(used).containsAll(EQUIVALENTS.values());
  }

  @Test
  void everyRequestOfTheConsoleHasARoute() throws IOException {
    assertThat(requests()).filteredOn(request -> operation(request).isEmpty()).isEmpty();
  }

  @Test
  void everyAuditedOperationHasALabel() throws IOException {
    assertThat(table.endpoints().stream().filter(Endpoint::isAudited).map(Endpoint::id))
        .isSubsetOf(labels("actions"));
  }

  @Test
  void everyDomainSettingAndChoiceHasALabel() throws IOException {
    Set<String> labels = labels("settings");
    for (DomainSetting<?> setting : DomainSettings.table()) {
      assertThat(labels).contains(setting.name());
      setting.type().choices().forEach(choice -> assertThat(labels).contains("choice." + choice));
    }
  }

  private Optional<String> operation(String request) {
    String[] parts = request.split(" ", 2);
    return table.find(Uri.create(parts[1])).stream()
        .map(RouteTable.Match::endpoint)
        .filter(endpoint -> endpoint.method().value().equals(parts[0]))
        .map(Endpoint::id)
        .findFirst();
  }

  /** The requests of the modules that the console loads, with x for each variable part. */
  private static Set<String> requests() throws IOException {
    Set<String> requests = new TreeSet<>();
    Set<String> seen = new HashSet<>();
    Deque<String> modules = new ArrayDeque<>(List.of("main.js"));
    while (!modules.isEmpty()) {
      String code =
          COMMENT.matcher(Files.readString(CONSOLE.resolve(modules.remove()))).replaceAll("");
      IMPORT
          .matcher(code)
          .results()
          .map(found -> found.group(1))
          .filter(seen::add)
          .forEach(modules::add);
      for (MatchResult found : REQUEST.matcher(code).results().toList()) {
        String method = Objects.requireNonNullElse(found.group(1), "GET");
        requests.add(method + " " + found.group(2).replaceAll("\\$\\{[^}]*}", "x"));
      }
    }
    return requests;
  }

  private static Set<String> labels(String topic) throws IOException {
    return LABEL
        .matcher(Files.readString(CONSOLE.resolve("texts/" + topic + ".js")))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toSet());
  }

  private static RouteTable routeTable() {
    return AdminRoutes.table(
        stub(Directory.class),
        stub(QueueAdmin.class),
        stub(AdminOperations.class),
        CompletableFuture::new);
  }

  /** Building the table only collects the ports that its handlers will call. */
  private static <T> T stub(Class<T> port) {
    return Reflection.newProxy(
        port,
        (proxy, method, arguments) ->
            method.getReturnType() == AdminServices.class
                ? new AdminServices()
                : stub(method.getReturnType()));
  }
}
