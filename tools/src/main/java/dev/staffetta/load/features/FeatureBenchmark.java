package dev.staffetta.load.features;

import com.google.common.collect.Iterables;
import com.google.common.math.Quantiles;
import dev.staffetta.load.Argon2Cost;
import dev.staffetta.outbound.relay.route.ZoneServer;
import dev.staffetta.ports.wire.FreePorts;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Times each {@link Probe} for a small {@link Customer} and for one with ten times the data: once
 * after a restart, and then warm.
 *
 * @param program a built checkout or a distribution
 */
public record FeatureBenchmark(Path program, Path data, String javaOptions) {
  private static final int WARM_RUNS = 3;

  /** Prints a line for each probe, and returns whether the server has served them all. */
  public boolean run() throws Exception {
    int sievePort = FreePorts.take();
    try (ZoneServer zone = ZoneServer.start();
        ServerProcess node =
            new ServerProcess(
                data,
                "node1",
                List.of(
                    Argon2Cost.NEGLIGIBLE.setting(),
                    "staffetta.relay.dns.servers = [\"" + zone.setting() + "\"]",
                    "staffetta.listeners.sieve.port = " + sievePort),
                javaOptions);
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      node.install(program);
      node.start();
      List<Customer> customers =
          List.of(Customer.of(node, sievePort, 1), Customer.of(node, sievePort, 10));
      for (Customer customer : customers) {
        customer.fill();
      }
      node.kill();
      node.start();
      new ServerProcessStats(List.of(node.pid())).awaitRest();

      System.out.printf("%-50s%s%n", "ms", "   first: small     large    warm: small     large");
      boolean isServed = true;
      for (Probe probe :
          Iterables.concat(MailProbes.all(), new WebProbes().all(), new AdminProbes(http).all())) {
        isServed &= measure(probe, customers);
      }
      return isServed;
    }
  }

  private static boolean measure(Probe probe, List<Customer> customers) {
    try {
      System.out.printf(
          Locale.ROOT,
          "%-50s%15.1f%10.1f%15.1f%10.1f%n",
          probe.name(),
          medianMillis(probe, customers.get(0), 1),
          medianMillis(probe, customers.get(1), 1),
          medianMillis(probe, customers.get(0), WARM_RUNS),
          medianMillis(probe, customers.get(1), WARM_RUNS));
      return true;
    } catch (Exception e) {
      System.out.printf("%-50s failed: %s%n", probe.name(), e);
      return false;
    }
  }

  private static double medianMillis(Probe probe, Customer customer, int runs) throws Exception {
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < runs; i++) {
      long start = System.nanoTime();
      probe.action().run(customer);
      nanos.add(System.nanoTime() - start);
    }
    return Quantiles.median().compute(nanos) / 1e6;
  }
}
