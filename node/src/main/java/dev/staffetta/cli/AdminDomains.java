package dev.staffetta.cli;

import static dev.staffetta.cli.AdminConnection.segment;

import dev.staffetta.admin.AdminJson;
import dev.staffetta.admin.Postmasters;
import dev.staffetta.zone.DomainReport;
import dev.staffetta.zone.DomainZone;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The admin API client for domains. */
final class AdminDomains {
  private final AdminConnection node;

  AdminDomains(AdminConnection node) {
    this.node = node;
  }

  List<String> names() throws CommandFailure {
    return node.texts("/v1/domains");
  }

  void add(String domain) throws CommandFailure {
    node.call("PUT", "/v1/domains/" + segment(domain));
  }

  void remove(String domain) throws CommandFailure {
    node.call("DELETE", "/v1/domains/" + segment(domain));
  }

  /** The records that a domain should have. */
  DomainZone records(String domain) throws CommandFailure {
    String path = "/v1/domains/" + segment(domain) + "/records";
    return AdminJson.read(node.call("GET", path), DomainZone.class);
  }

  /** Whether it has them. */
  DomainReport check(String domain) throws CommandFailure {
    String path = "/v1/domains/" + segment(domain) + "/check";
    return AdminJson.read(node.call("GET", path), DomainReport.class);
  }

  /** A key that a domain signs with, and the text of its TXT record. */
  record DkimKey(String selector, String algorithm, boolean active, String name, String record) {}

  List<DkimKey> dkimKeys(String domain) throws CommandFailure {
    String answer = node.call("GET", "/v1/domains/" + segment(domain) + "/dkim");
    return List.of(AdminJson.read(answer, DkimKey[].class));
  }

  /** What others told a domain of the mail in its name. */
  record MailReport(
      String domain,
      String organization,
      String sender,
      String begin,
      String end,
      String policy,
      List<Mails> mails,
      long omitted) {
    /** Messages that are alike. */
    record Mails(
        String client, long count, String from, String disposition, boolean dkim, boolean spf) {}
  }

  List<MailReport> reports(String domain) throws CommandFailure {
    String path = "/v1/domains/" + segment(domain) + "/reports";
    return List.of(AdminJson.read(node.call("GET", path), MailReport[].class));
  }

  DkimKey addDkimKey(String domain, Optional<String> selector, String algorithm)
      throws CommandFailure {
    Map<String, String> body = new TreeMap<>(Map.of("algorithm", algorithm));
    selector.ifPresent(wanted -> body.put("selector", wanted));
    String path = "/v1/domains/" + segment(domain) + "/dkim";
    return AdminJson.read(node.call("POST", path, body), DkimKey.class);
  }

  void activateDkimKey(String domain, String selector) throws CommandFailure {
    String path = "/v1/domains/" + segment(domain) + "/dkim/" + segment(selector) + "/activate";
    node.call("POST", path);
  }

  void removeDkimKey(String domain, String selector) throws CommandFailure {
    String path = "/v1/domains/" + segment(domain) + "/dkim/" + segment(selector);
    node.call("DELETE", path);
  }

  /** Who gets postmaster's mail, of the first domains. */
  Postmasters.Some postmasters() throws CommandFailure {
    String answer = node.call("GET", "/v1/postmasters");
    return AdminJson.read(answer, Postmasters.Some.class);
  }

  Postmasters.PostmasterBody postmaster(String domain) throws CommandFailure {
    String path = "/v1/postmasters/" + segment(domain);
    return AdminJson.read(node.call("GET", path), Postmasters.PostmasterBody.class);
  }
}
