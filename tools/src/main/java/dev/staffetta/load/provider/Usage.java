package dev.staffetta.load.provider;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counters of a server and of the load generator.
 *
 * @param cpuMillis by part of the server
 * @param entityStarts by entity type
 */
record Usage(
    Map<String, Long> cpuMillis,
    Map<String, Long> entityStarts,
    long clientCpuMillis,
    long handshakes,
    long fullHandshakes) {

  static Usage read(ProviderServer server, TlsClients tls) throws IOException {
    return new Usage(
        server.cpuMillis(),
        server.entityStarts(),
        ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis(),
        tls.handshakes(),
        tls.fullHandshakes());
  }

  Usage since(Usage before) {
    return new Usage(
        subtract(cpuMillis, before.cpuMillis),
        subtract(entityStarts, before.entityStarts),
        clientCpuMillis - before.clientCpuMillis,
        handshakes - before.handshakes,
        fullHandshakes - before.fullHandshakes);
  }

  long totalCpuMillis() {
    return cpuMillis.values().stream().mapToLong(Long::longValue).sum();
  }

  private static Map<String, Long> subtract(Map<String, Long> after, Map<String, Long> before) {
    Map<String, Long> difference = new TreeMap<>(after);
    difference.replaceAll((name, value) -> value - before.getOrDefault(name, 0L));
    return difference;
  }
}
