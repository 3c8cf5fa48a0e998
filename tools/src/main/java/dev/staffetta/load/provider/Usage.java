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
  /** The part of a server that does less the longer it has run. */
  static final String COMPILERS = "JIT compilers";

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
        add(cpuMillis, -1, before.cpuMillis),
        add(entityStarts, -1, before.entityStarts),
        clientCpuMillis - before.clientCpuMillis,
        handshakes - before.handshakes,
        fullHandshakes - before.fullHandshakes);
  }

  Usage plus(Usage other) {
    return new Usage(
        add(cpuMillis, 1, other.cpuMillis),
        add(entityStarts, 1, other.entityStarts),
        clientCpuMillis + other.clientCpuMillis,
        handshakes + other.handshakes,
        fullHandshakes + other.fullHandshakes);
  }

  long cpuMillisWithoutCompilers() {
    return totalCpuMillis() - cpuMillis.getOrDefault(COMPILERS, 0L);
  }

  long totalCpuMillis() {
    return cpuMillis.values().stream().mapToLong(Long::longValue).sum();
  }

  private static Map<String, Long> add(
      Map<String, Long> amounts, int sign, Map<String, Long> others) {
    Map<String, Long> sum = new TreeMap<>(amounts);
    others.forEach((name, value) -> sum.merge(name, sign * value, Long::sum));
    return sum;
  }
}
