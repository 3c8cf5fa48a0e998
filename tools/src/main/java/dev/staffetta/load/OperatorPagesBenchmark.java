package dev.staffetta.load;

import static dev.staffetta.node.TestNode.await;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.async.Stages;
import dev.staffetta.domain.entity.DirectoryKeys;
import dev.staffetta.domain.entity.DomainStateReader;
import dev.staffetta.metrics.SimulatedTraffic;
import dev.staffetta.model.AccountId;
import dev.staffetta.node.NodeStartException;
import dev.staffetta.node.TestCluster;
import dev.staffetta.node.TestNode;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Times the requests behind the operator's pages, on nodes in this process. To take seconds, it
 * writes the store directly: each domain gets the events of a real one, and five accounts that are
 * listed and use storage, but have no events.
 */
record OperatorPagesBenchmark(Path data, int nodes, BiConsumer<String, String> print) {
  private static final String TEMPLATE = "template.example";
  private static final int ACCOUNTS_PER_DOMAIN = 5;
  private static final int DOMAINS_PER_WRITE = 500;
  private static final int REPORTING_NODES = 30;
  private static final int REPEATS = 10;
  private static final List<String> REQUESTS =
      List.of(
          "status",
          "domains?limit=50",
          "domains?limit=50&search=4711",
          "domains?limit=50&plan=basic",
          "plans",
          "accounts?limit=50",
          "usage/domains?limit=50",
          "usage/domains?limit=50&search=471",
          "usage/domains?limit=50&sort=storage",
          "usage/domains?limit=50&sort=accounts",
          "traffic");

  void run(int domains) throws IOException, NodeStartException {
    try (TestCluster cluster =
        TestCluster.start(Files.createDirectories(data), nodes, StaffettaServer.NO_DNS_MONITOR)) {
      TestNode node = cluster.node(1);
      ApiClient api =
          new ApiClient(
                  HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                  node.node().adminUrl().toString(),
                  Map.of())
              .withToken(node.node().token());
      millis(api, "PATCH /v1/plans/basic", "{'limits':{'max-accounts':'10'}}");
      millis(api, "PUT /v1/domains/" + TEMPLATE, "");
      millis(api, "PATCH /v1/domains/" + TEMPLATE + "/settings", "{'settings':{'plan':'basic'}}");
      addDomains(node.store(), domains);
      addTraffic(node.store());
      print.accept("domains", String.valueOf(await(node.directory().listing().totals())));
      for (String request : REQUESTS) {
        long first = millis(api, "GET /v1/" + request, "");
        long slowest = 0;
        for (int i = 0; i < REPEATS; i++) {
          slowest = Math.max(slowest, millis(api, "GET /v1/" + request, ""));
        }
        print.accept(request, "first %d ms, then at most %d ms".formatted(first, slowest));
      }
    }
  }

  private static long millis(ApiClient api, String request, String body) throws IOException {
    long start = System.nanoTime();
    HttpResponse<String> response = api.send(request, body);
    if (response.statusCode() / 100 != 2) {
      throw new IOException(request + ": " + response.body());
    }
    return (System.nanoTime() - start) / 1_000_000;
  }

  private static void addDomains(Store store, int count) {
    List<KeyValueScan.Pair> events =
        await(
            store.scanAtLeader(
                store.partitionOf(TEMPLATE),
                StoreKeys.events(DomainStateReader.persistenceId(TEMPLATE), 1, 100),
                100));
    Random random = new Random(1);
    for (List<Integer> numbers :
        Lists.partition(IntStream.range(0, count).boxed().toList(), DOMAINS_PER_WRITE)) {
      Map<Integer, WriteBatch.Builder> batches = new HashMap<>();
      Function<String, WriteBatch.Builder> batchOf =
          name ->
              batches.computeIfAbsent(store.partitionOf(name), partition -> WriteBatch.builder());
      for (int number : numbers) {
        String domain = "customer" + (1_000_000 + number) + ".example";
        WriteBatch.Builder batch = batchOf.apply(domain);
        String id = DomainStateReader.persistenceId(domain);
        events.forEach(
            event ->
                batch.put(
                    StoreKeys.event(id, StoreKeys.sequenceNumber(event.key())), event.value()));
        batch.put(StoreKeys.highest(id), Longs.toByteArray(events.size()));
        list(
            batch,
            new DirectoryKeys.Entry(
                DirectoryKeys.Kind.DOMAIN, domain, ByteString.copyFromUtf8("basic")));
        for (int user = 0; user < ACCOUNTS_PER_DOMAIN; user++) {
          AccountId account = new AccountId("user" + user + "@" + domain);
          list(batch, DirectoryKeys.account(account));
          batchOf
              .apply(account.key())
              .put(StoreKeys.used(account.key()), Longs.toByteArray(random.nextInt(1 << 30)));
        }
      }
      await(
          Stages.map(
              batches.keySet(),
              partition -> store.writeAtLeader(partition, batches.get(partition).build())));
    }
  }

  private static void list(WriteBatch.Builder batch, DirectoryKeys.Entry entry) {
    entry.put().forEach(change -> change.writeTo(batch));
    batch.add(DirectoryKeys.counter(entry.kind()), 1);
  }

  private static void addTraffic(Store store) {
    for (int node = 0; node < REPORTING_NODES; node++) {
      SimulatedTraffic.storeDay(store, "other" + node);
    }
  }
}
