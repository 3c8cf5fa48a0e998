package dev.staffetta.dnsrecords;

import com.google.common.base.Ascii;
import com.google.common.net.InetAddresses;
import dev.staffetta.async.Stages;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.relay.route.UncachedDnsResolver;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
   * Creates the finder.
   *
   * @param clientHost the host name that mail clients connect to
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

  /**
   * Lists the host names of each certificate that the shared entity keeps, the nodes' certificate
   * first.
   *
   * @param withDomains whether to add a certificate for each domain, as nodes of the previous
   *     release expect
   */
  public CompletionStage<List<List<String>>> findShared(boolean withDomains) {
    CompletionStage<List<String>> domains =
        withDomains ? directory.domains() : CompletableFuture.completedStage(List.of());
    return hosts
        .current()
        .thenCombine(
            domains,
            (known, names) -> {
              List<List<String>> wanted = new ArrayList<>();
              wanted.add(
                  Stream.concat(known.awake().stream().map(MailHost::name), Stream.of(clientHost))
                      .distinct()
                      .sorted()
                      .toList());
              names.forEach(domain -> wanted.add(DomainHostNames.of(domain)));
              Set<InetAddress> nodeAddresses = addresses(known.awake());
              UncachedDnsResolver.LookupSession lookups = dns.newSession();
              return Stages.all(
                  wanted.stream()
                      .map(
                          certificateNames -> servedNames(certificateNames, nodeAddresses, lookups))
                      .toList());
            })
        .thenCompose(found -> found);
  }

  /** The names of one domain's certificate. */
  public CompletionStage<List<String>> find(String domain) {
    return hosts
        .current()
        .thenCompose(
            known ->
                servedNames(
                    DomainHostNames.of(domain), addresses(known.awake()), dns.newSession()));
  }

  /** Looks up the TLSA records of all nodes, including those that are down. */
  public CompletionStage<List<PublishedTlsa>> findTlsa() {
    return hosts
        .current()
        .thenCompose(known -> Stages.all(known.hosts().stream().map(this::findTlsa).toList()));
  }

  private CompletionStage<PublishedTlsa> findTlsa(MailHost host) {
    String name = "_25._tcp." + host.name();
    return dns.newSession()
        .records(name, "TLSA")
        .thenApply(
            answer ->
                new PublishedTlsa(
                    name,
                    host.keyDigest(),
                    answer instanceof DnsResolver.Answer.Failed
                        ? Optional.empty()
                        : Optional.of(answer.orNone().stream().map(Ascii::toLowerCase).toList())));
  }

  private static Set<InetAddress> addresses(List<MailHost> nodes) {
    return nodes.stream()
        .flatMap(host -> host.addresses().stream())
        .map(InetAddresses::forString)
        .collect(Collectors.toSet());
  }

  private static CompletionStage<List<String>> servedNames(
      List<String> names,
      Set<InetAddress> nodeAddresses,
      UncachedDnsResolver.LookupSession lookups) {
    return Stages.all(
            names.stream().map(name -> resolvesToCluster(name, nodeAddresses, lookups)).toList())
        .thenApply(
            resolves -> {
              List<String> served = new ArrayList<>();
              for (int i = 0; i < names.size(); i++) {
                if (resolves.get(i)) {
                  served.add(names.get(i));
                }
              }
              return served;
            });
  }

  /**
   * Whether a name resolves to one of the nodes' addresses. If those are unknown, any address is
   * accepted.
   */
  private static CompletionStage<Boolean> resolvesToCluster(
      String name, Set<InetAddress> nodeAddresses, UncachedDnsResolver.LookupSession lookups) {
    return lookups
        .names()
        .ipv4(name)
        .thenCombine(
            lookups.names().ipv6(name),
            (ipv4, ipv6) ->
                Stream.concat(ipv4.orNone().stream(), ipv6.orNone().stream())
                    .anyMatch(
                        address -> nodeAddresses.isEmpty() || nodeAddresses.contains(address)));
  }
}
