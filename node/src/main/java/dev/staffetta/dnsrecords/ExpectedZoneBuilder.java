package dev.staffetta.dnsrecords;

import com.google.common.net.InetAddresses;
import dev.staffetta.config.DomainName;
import dev.staffetta.config.DomainsSettings.MtaSts;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.DkimKeys;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.xbill.DNS.ReverseMap;

/** Computes all DNS records that a domain and the cluster's hosts should have. */
final class ExpectedZoneBuilder {
  private static final int PREFERENCE = 10;

  private final ZoneInputs facts;
  private final List<ExpectedRecordSet> all = new ArrayList<>();

  private ExpectedZoneBuilder(ZoneInputs facts) {
    this.facts = facts;
  }

  /** What follows from the facts, in the order in which one would read a zone file. */
  static List<ExpectedRecordSet> build(ZoneInputs facts) {
    ExpectedZoneBuilder zone = new ExpectedZoneBuilder(facts);
    zone.mailHosts();
    zone.senders();
    zone.keys();
    zone.policies();
    zone.services();
    zone.web();
    zone.authorities();
    zone.hosts();
    return List.copyOf(zone.all);
  }

  private void add(
      String name,
      String type,
      List<String> data,
      DnsRecordPurpose purpose,
      boolean isNeeded,
      String why) {
    all.add(new ExpectedRecordSet(name, type, data, purpose, isNeeded, why));
  }

  private void needs(String name, String type, String data, DnsRecordPurpose purpose, String why) {
    add(name, type, List.of(data), purpose, true, why);
  }

  private void likes(String name, String type, String data, DnsRecordPurpose purpose, String why) {
    add(name, type, List.of(data), purpose, false, why);
  }

  private void mailHosts() {
    List<String> data =
        facts.hosts().stream().map(host -> PREFERENCE + " " + host.name() + ".").toList();
    add(facts.domain(), "MX", data, DnsRecordPurpose.MAIL_HOSTS, true, "inbound mail servers");
  }

  private void senders() {
    needs(
        facts.domain(),
        "TXT",
        "v=spf1 mx -all",
        DnsRecordPurpose.SENDERS,
        "allowed senders (SPF): add 'include:…' for other services");
  }

  private void keys() {
    if (facts.keys().stream().noneMatch(DkimKeys.Key::isActive)) {
      add(
          "_domainkey." + facts.domain(),
          "TXT",
          List.of(),
          DnsRecordPurpose.SIGNING_KEY,
          true,
          "its mail is not signed: 'staffetta domain dkim " + facts.domain() + "' makes a key");
    }
    for (DkimKeys.Key key : facts.keys()) {
      add(
          key.name(),
          "TXT",
          List.of(key.record()),
          DnsRecordPurpose.SIGNING_KEY,
          key.isActive(),
          key.isActive() ? "signing key (DKIM)" : "a key that does not sign yet");
    }
  }

  private void policies() {
    String domain = facts.domain();
    String policy = facts.settings().dmarc().name().toLowerCase(Locale.ROOT);
    needs(
        "_dmarc." + domain,
        "TXT",
        "v=DMARC1; p=" + policy + reports("; rua=mailto:"),
        DnsRecordPurpose.DMARC,
        "policy for mail that fails authentication (DMARC)");
    reportsElsewhere();
    if (facts.settings().reports().isPresent()) {
      likes(
          "_smtp._tls." + domain,
          "TXT",
          "v=TLSRPTv1" + reports("; rua=mailto:"),
          DnsRecordPurpose.TLS_REPORTS,
          "address for TLS reports");
    }
    if (facts.hasWeb() && facts.settings().mtaSts() != MtaSts.NONE) {
      likes(
          "_mta-sts." + domain,
          "TXT",
          "v=STSv1; id=" + policyText().id(),
          DnsRecordPurpose.TLS_POLICY,
          "TLS policy for inbound mail (MTA-STS)");
      webHost("mta-sts." + domain, "serves the MTA-STS policy");
    }
  }

  private String reports(String before) {
    return facts
        .settings()
        .reports()
        .map(who -> before + (who.contains("@") ? who : who + "@" + facts.domain()))
        .orElse("");
  }

  /** RFC 9990 4: nobody sends them to another domain that does not say that it wants them. */
  private void reportsElsewhere() {
    facts
        .settings()
        .reports()
        .filter(who -> who.contains("@"))
        .map(who -> DomainName.normalize(who.substring(who.indexOf('@') + 1)))
        .filter(other -> !other.equals(facts.domain()))
        .ifPresent(
            other ->
                likes(
                    facts.domain() + "._report._dmarc." + other,
                    "TXT",
                    "v=DMARC1",
                    DnsRecordPurpose.REPORTS_WANTED,
                    "accepts the reports for " + facts.domain()));
  }

  private MtaStsPolicyText policyText() {
    return MtaStsPolicyText.of(
        facts.settings().mtaSts(), facts.hosts().stream().map(MailHost::name).toList());
  }

  /** RFC 6186 3.4: a service that is not there says so, where mail programs would look for it. */
  private void services() {
    Map<String, Optional<Integer>> inOrder = new TreeMap<>(facts.services());
    inOrder.remove("https");
    inOrder.forEach(
        (service, port) ->
            likes(
                "_" + service + "._tcp." + facts.domain(),
                "SRV",
                port.map(open -> "0 1 " + open + " " + facts.clientHost() + ".").orElse("0 0 0 ."),
                DnsRecordPurpose.SERVICE,
                port.isPresent() ? "for mail clients" : "is not offered"));
  }

  private void web() {
    if (facts.hasWeb()) {
      webHost("autoconfig." + facts.domain(), "settings for Thunderbird and others");
      webHost("autodiscover." + facts.domain(), "settings for Outlook");
    }
  }

  private void webHost(String name, String why) {
    boolean isTaken =
        name.equals(facts.clientHost())
            || facts.hosts().stream().anyMatch(host -> host.name().equals(name));
    if (!isTaken) {
      likes(name, "CNAME", facts.clientHost() + ".", DnsRecordPurpose.WEB_HOST, why);
    }
  }

  private void authorities() {
    if (!facts.settings().authorities().isEmpty()) {
      add(
          facts.domain(),
          "CAA",
          facts.settings().authorities().stream().map(one -> "0 issue \"" + one + "\"").toList(),
          DnsRecordPurpose.AUTHORITIES,
          false,
          "CAs that may issue certificates");
    }
  }

  private void hosts() {
    for (MailHost host : facts.hosts()) {
      addresses(host.name(), host.addresses(), "a node");
      if (!host.name().equals(facts.domain())) {
        likes(
            host.name(),
            "TXT",
            "v=spf1 a -all",
            DnsRecordPurpose.SENDERS,
            "for reports sent from the node's own name");
      }
      certificate(host);
      for (String address : host.addresses()) {
        needs(
            reverse(address),
            "PTR",
            host.name() + ".",
            DnsRecordPurpose.REVERSE,
            "request it from the provider of the address " + address);
      }
    }
    boolean isNode =
        facts.hosts().stream().anyMatch(host -> host.name().equals(facts.clientHost()));
    if (!isNode) {
      List<String> everywhere =
          facts.hosts().stream().flatMap(host -> host.addresses().stream()).distinct().toList();
      addresses(facts.clientHost(), everywhere, "all nodes, for mail clients");
    }
  }

  private void certificate(MailHost host) {
    boolean isKnown = !host.keyDigest().isEmpty();
    add(
        "_25._tcp." + host.name(),
        "TLSA",
        isKnown ? List.of("3 1 1 " + host.keyDigest()) : List.of(),
        DnsRecordPurpose.CERTIFICATE_KEY,
        false,
        isKnown
            ? "its certificate (DANE); only where the zone is signed"
            : "its certificate is still being issued; 'staffetta domain records' will then"
                + " show this record");
  }

  private void addresses(String name, List<String> addresses, String why) {
    List<String> ipv4 = addresses.stream().filter(isIpv4()).toList();
    List<String> ipv6 = addresses.stream().filter(isIpv4().negate()).toList();
    if (!ipv4.isEmpty() || ipv6.isEmpty()) {
      String known =
          ipv4.isEmpty()
              ? why
                  + "; its address is not known here: write 'staffetta.domains.addresses ="
                  + " [\"ADDRESS\"]' into the node's settings, and start it again"
              : why;
      add(name, "A", ipv4, DnsRecordPurpose.ADDRESSES, true, known);
    }
    if (!ipv6.isEmpty()) {
      add(name, "AAAA", ipv6, DnsRecordPurpose.ADDRESSES, true, why);
    }
  }

  private static Predicate<String> isIpv4() {
    return address -> InetAddresses.forString(address) instanceof Inet4Address;
  }

  private static String reverse(String address) {
    InetAddress parsed = InetAddresses.forString(address);
    return ReverseMap.fromAddress(parsed).toString(true);
  }
}
