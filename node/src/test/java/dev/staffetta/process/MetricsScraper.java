package dev.staffetta.process;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;

/** Scrapes {@code /metrics} of a local node. */
public final class MetricsScraper {
  private MetricsScraper() {}

  /** The value of a metric without labels. */
  public static double value(int adminPort, String token, String name) throws IOException {
    URLConnection metrics =
        URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openConnection();
    metrics.setRequestProperty("Authorization", "Bearer " + token);
    try (InputStream in = metrics.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElseThrow(() -> new IOException("there is no metric " + name));
    }
  }
}
