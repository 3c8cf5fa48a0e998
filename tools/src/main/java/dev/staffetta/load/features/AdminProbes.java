package dev.staffetta.load.features;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.Stream;

/** The admin API, with the requests of the console's first screens, and the command line. */
record AdminProbes(HttpClient http) {
  private static final String PATHS =
      """
      /metrics
      /v1/status
      /v1/session
      /v1/domains
      /v1/dns-problems
      /v1/traffic
      /v1/queue
      /v1/holds
      /v1/jobs
      /v1/deliverability
      /v1/audit
      /v1/load/accounts
      /v1/usage/domains
      /v1/usage/monthly
      /v1/openapi.json
      /v1/support-bundle
      /v1/account-summaries?domain=DOMAIN
      /v1/account-summaries.csv?domain=DOMAIN
      /v1/usage/accounts?domain=DOMAIN
      /v1/aliases?domain=DOMAIN
      /v1/forwards?domain=DOMAIN
      /v1/trace/events?domain=DOMAIN
      /v1/domains/DOMAIN/accounts
      /v1/domains/DOMAIN/records
      /v1/domains/DOMAIN/settings
      /v1/domains/DOMAIN/quarantine
      /v1/accounts/OWNER
      /v1/accounts/OWNER/quota
      /v1/accounts/OWNER/shares
      /v1/accounts/OWNER/sessions
      /v1/accounts/OWNER/deleted
      /v1/accounts/OWNER/removal
      /v1/accounts/OWNER/export.zip""";

  private static final String COMMANDS =
      """
      status
      domain list
      account quota OWNER
      account list DOMAIN
      queue list""";

  List<Probe> all() {
    return Stream.concat(
            PATHS.lines().map(path -> new Probe("GET " + path, c -> get(c, path))),
            COMMANDS.lines().map(line -> new Probe("staffetta " + line, c -> run(c, line))))
        .toList();
  }

  private void get(Customer customer, String path) throws IOException, InterruptedException {
    URI uri =
        URI.create("http://127.0.0.1:" + customer.node().ports().admin() + of(customer, path));
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(uri)
                .header("Authorization", "Bearer " + customer.node().adminToken())
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(response.statusCode() + " " + response.body());
    }
  }

  private static void run(Customer customer, String line) throws IOException, InterruptedException {
    customer
        .node()
        .administer("", Splitter.on(' ').splitToList(of(customer, line)).toArray(String[]::new));
  }

  private static String of(Customer customer, String text) {
    return text.replace("DOMAIN", customer.domain()).replace("OWNER", customer.owner());
  }
}
