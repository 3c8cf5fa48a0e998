package dev.staffetta.setup;

import dev.staffetta.acme.AcmeCertificateManager;
import dev.staffetta.acme.HostedDomains;
import dev.staffetta.certificate.CertificateStore;
import dev.staffetta.certificate.DomainCertificateStore;
import dev.staffetta.config.Settings;
import dev.staffetta.dnsrecords.CertificateNameFinder;
import dev.staffetta.dnsrecords.DomainDnsAdvisor;
import dev.staffetta.dnsrecords.DomainDnsChecker;
import dev.staffetta.dnsrecords.DomainDnsMonitor;
import dev.staffetta.dnsrecords.LocalMailHostSupplier;
import dev.staffetta.dnsrecords.MailHostRegistry;
import dev.staffetta.listen.ServerCertificateProvider;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.relay.route.UncachedDnsResolver;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import dev.staffetta.system.MailSystem;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * The services that a node offers to parties outside the cluster: domain records and policies,
 * invitations, and ACME challenge responses.
 *
 * @param domains what DNS and the web should say of them
 * @param newNodes machines that are to join
 * @param papers with the answers to an authority's challenges
 */
public record PublicServices(
    DomainDnsAdvisor domains, InvitationService newNodes, CertificateStore papers) {
  /**
   * Opens it, and lets the other nodes know how this one is seen.
   *
   * @param hostName of this node
   */
  public static PublicServices open(
      ActorSystem<?> system,
      Settings settings,
      String hostName,
      MailSystem mail,
      Store store,
      ServerCertificateProvider certificates,
      MeterRegistry meters) {
    ClusterNodeService nodes = mail.nodes();
    UncachedDnsResolver dns = new UncachedDnsResolver(system, settings.relay());
    String clientHost = settings.domains().clientHost().orElse(hostName.toLowerCase(Locale.ROOT));
    LocalMailHostSupplier host =
        new LocalMailHostSupplier(
            hostName,
            settings.domains(),
            dns,
            certificates::certificate,
            settings.acme().directory().isPresent() && settings.tls().files().isEmpty());
    nodes.advertise(host);
    MailHostRegistry registry = new MailHostRegistry(mail.certificateStore());
    registry.keepPublished(system, settings.node().name(), host);
    DomainDnsChecker check =
        new DomainDnsChecker(system, settings, hostName, mail.directory(), nodes, registry);
    DomainDnsMonitor.start(
        system,
        settings.domains().checkInterval(),
        check,
        mail.directory().listing()::domains,
        () -> store.leads(0),
        meters);
    if (settings.acme().directory().isPresent()) {
      CertificateNameFinder names =
          new CertificateNameFinder(clientHost, mail.directory(), nodes, registry, dns);
      RollingUpgradeGate upgrade = new RollingUpgradeGate(system);
      AcmeCertificateManager common =
          AcmeCertificateManager.start(
              settings.acme(),
              mail.certificateStore(),
              certificates,
              () -> names.findShared(!upgrade.isOpen(Feature.DOMAIN_CERTIFICATES)),
              new HostedDomains(
                  mail.directory().listing(),
                  new DomainCertificateStore(store),
                  names::find,
                  () -> upgrade.isOpenAndUp(Feature.DOMAIN_CERTIFICATES)),
              () -> store.leads(0));
      system.getWhenTerminated().thenRun(common::close);
    }
    return new PublicServices(
        check,
        new InvitationService(
            settings,
            hostName,
            new ClusterNodeNames(nodes, mail.certificateStore()),
            system.dispatchers().lookup(DispatcherSelector.blocking())),
        mail.certificateStore());
  }

  /** What an authority is shown that asks for a token; empty: there is no such challenge. */
  public CompletionStage<Optional<String>> challengeResponse(String token) {
    return AcmeCertificateManager.challengeResponse(papers, token);
  }
}
