package dev.staffetta.dnsrecords;

import com.google.common.net.InetAddresses;
import dev.staffetta.async.Stages;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.Directory;
import dev.staffetta.relay.route.UncachedDnsResolver;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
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

  /**
   * The names of the certificates that the shared entity keeps: the nodes' own first.
   *
   * @param withDomains whether each domain's follow, as nodes of the previous release expect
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
              Set<InetAddress> own = addresses(known.awake());
              UncachedDnsResolver.LookupSession look = dns.newSession();
              return Stages.all(wanted.stream().map(some -> served(some, own, look)).toList());
            })
        .thenCompose(found -> found);
  }

  /** The names of one domain's certificate. */
  public CompletionStage<List<String>> find(String domain) {
    return hosts
        .current()
        .thenCompose(
            known ->
                served(DomainHostNames.of(domain), addresses(known.awake()), dns.newSession()));
  }

  private static Set<InetAddress> addresses(List<MailHost> nodes) {
    return nodes.stream()
        .flatMap(host -> host.addresses().stream())
        .map(InetAddresses::forString)
        .collect(Collectors.toSet());
  }

  private static CompletionStage<List<String>> served(
      List<String> names, Set<InetAddress> own, UncachedDnsResolver.LookupSession look) {
    return Stages.all(names.stream().map(name -> leadsHere(name, own, look)).toList())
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
