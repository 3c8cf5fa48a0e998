package dev.staffetta.load.provider;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.staffetta.load.SigningDomain;
import dev.staffetta.load.SinkDestinations;
import dev.staffetta.load.provider.ProviderServer.Ports;
import dev.staffetta.relay.route.ZoneServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the sides one after the other, so that each has the machine to itself.
 *
 * @param messages recent ones in each account at the start
 * @param agedMedian the median number of older messages
 */
record ProviderBenchmark(
    Population population, int messages, int agedMedian, Plan plan, ProviderReport report) {
  private static final int DESTINATIONS = 10;

  /**
   * Runs the benchmark, and deletes the servers' data unless it fails.
   *
   * @param data absolute and empty
   * @param sides by name; the first is compared with each of the others
   * @return the result of each side that has one
   */
  Map<String, Step> run(Path data, Map<String, ProviderServer> sides) throws Exception {
    // Postfix's and Dovecot's processes do not run as root.
    Files.setPosixFilePermissions(
        Files.createDirectories(data), PosixFilePermissions.fromString("rwxr-xr-x"));
    Path root = Files.createDirectory(data.resolve("provider"));
    Path certificate = root.resolve("certificate.pem");
    Path key = root.resolve("key.pem");
    Programs.run(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=localhost",
        "-keyout",
        key,
        "-out",
        certificate);

    SigningDomain sender = new SigningDomain();
    ProviderMail mail = new ProviderMail(sender, messages, agedMedian);
    report.method(population, mail);
    Map<String, Step> results = new LinkedHashMap<>();
    for (String name : sides.keySet()) {
      try (ZoneServer zone = sender.zone();
          SinkDestinations destinations = new SinkDestinations(DESTINATIONS);
          ProviderServer server = sides.get(name)) {
        zone.add("1.0.0.127.in-addr.arpa", "PTR", "client.example.net.")
            .add("client.example.net", "A", "127.0.0.1");
        Path directory = Files.createDirectory(root.resolve(name.replaceAll("\\W", "")));
        measure(
                name,
                server,
                directory,
                new Environment(population, mail, zone.setting(), destinations, certificate, key))
            .ifPresent(step -> results.put(name, step));
      }
    }
    List<String> names = List.copyOf(results.keySet());
    names.stream()
        .skip(1)
        .forEach(
            other ->
                report.ratio(names.get(0), results.get(names.get(0)), other, results.get(other)));
    MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
    return results;
  }

  private Optional<Step> measure(
      String name, ProviderServer server, Path directory, Environment environment)
      throws Exception {
    Ports ports = server.start(directory, environment);
    // Otherwise the set-up's writeback would delay the fsyncs of the first steps.
    Programs.run("sync", "--file-system", directory);
    report.side(name, server.description());
    try (Measurement measurement = new Measurement(server, ports, environment, report)) {
      return measurement.run(plan);
    }
  }
}
