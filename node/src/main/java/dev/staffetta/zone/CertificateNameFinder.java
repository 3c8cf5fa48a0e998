package dev.staffetta.zone;

import com.google.common.net.InetAddresses;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.Directory;
import dev.staffetta.relay.route.UncachedDnsResolver;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the names that the cluster should have certificates for. Only names that resolve to a node
 * that is up are included: the CA could not validate any other, and would refuse the whole
 * certificate.
 */
public final class CertificateNameFinder {
  private final String clientHost;
  private final Directory directory;
  private final PublicMailHosts hosts;
  private final UncachedDnsResolver dns;

  /**
   * @param clientHost that people's mail programs connect to
   */
  public CertificateNameFinder(
      String clientHost,
      Directory directory,
      ClusterNodeService nodes,
      MailHostRegistry registry,
      UncachedDnsResolver dns) {
    this.clientHost = clientHost;
    this.directory = directory;
    this.hosts = new PublicMailHosts(nodes, registry);
    this.dns = dns;
  }

  /** For one certificate each: the nodes' own names first, then those of each domain. */
  public CompletionStage<List<List<String>>> find() {
    return hosts
        .current()
        .thenCombine(directory.domains(), (known, domains) -> served(known.awake(), domains))
        .thenCompose(found -> found);
  }

  private CompletionStage<List<List<String>>> served(List<MailHost> nodes, List<String> domains) {
    Set<InetAddress> own =
        nodes.stream()
            .flatMap(host -> host.addresses().stream())
            .map(InetAddresses::forString)
            .collect(Collectors.toSet());
    List<List<String>> wanted = new ArrayList<>();
    wanted.add(
        Stream.concat(nodes.stream().map(MailHost::name), Stream.of(clientHost))
            .distinct()
            .sorted()
            .toList());
    for (String domain : domains) {
      wanted.add(
          Stream.of("autoconfig.", "autodiscover.", "mta-sts.")
              .map(host -> host + domain)
              .toList());
    }
    UncachedDnsResolver.LookupSession look = dns.newSession();
    return DnsRecordVerifier.all(wanted.stream().map(names -> served(names, own, look)).toList());
  }

  private static CompletionStage<List<String>> served(
      List<String> names, Set<InetAddress> own, UncachedDnsResolver.LookupSession look) {
    return DnsRecordVerifier.all(names.stream().map(name -> leadsHere(name, own, look)).toList())
        .thenApply(
            here -> {
              List<String> served = new ArrayList<>();
              for (int i = 0; i < names.size(); i++) {
                if (here.get(i)) {
                  served.add(names.get(i));
                }
              }
              return served;
            });
  }

  /** Where the own addresses are not known, any will do. */
  private static CompletionStage<Boolean> leadsHere(
      String name, Set<InetAddress> own, UncachedDnsResolver.LookupSession look) {
    return look.names()
        .ipv4(name)
        .thenCombine(
            look.names().ipv6(name),
            (ipv4, ipv6) ->
                Stream.concat(ipv4.orNone().stream(), ipv6.orNone().stream())
                    .anyMatch(address -> own.isEmpty() || own.contains(address)));
  }
}
