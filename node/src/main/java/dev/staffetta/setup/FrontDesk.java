package dev.staffetta.setup;

import dev.staffetta.acme.CommonCertificates;
import dev.staffetta.certificate.CommonPapers;
import dev.staffetta.config.Settings;
import dev.staffetta.listen.ServerCertificates;
import dev.staffetta.placement.Nodes;
import dev.staffetta.relay.route.FreshDns;
import dev.staffetta.store.Store;
import dev.staffetta.system.MailSystem;
import dev.staffetta.zone.DomainAdvice;
import dev.staffetta.zone.DomainCheck;
import dev.staffetta.zone.DomainWatch;
import dev.staffetta.zone.PublicFace;
import dev.staffetta.zone.ServedNames;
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
public record FrontDesk(DomainAdvice domains, NewNodes newNodes, CommonPapers papers) {
  /**
   * Opens it, and lets the other nodes know how this one is seen.
   *
   * @param hostName of this node
   */
  public static FrontDesk open(
      ActorSystem<?> system,
      Settings settings,
      String hostName,
      MailSystem mail,
      Store store,
      ServerCertificates certificates,
      MeterRegistry meters) {
    Nodes nodes = mail.nodes();
    FreshDns dns = new FreshDns(system, settings.relay());
    String clientHost = settings.domains().clientHost().orElse(hostName.toLowerCase(Locale.ROOT));
    nodes.presentAs(
        new PublicFace(
            hostName,
            settings.domains(),
            dns,
            certificates::certificate,
            settings.acme().directory().isPresent() && settings.tls().files().isEmpty()));
    DomainCheck check = new DomainCheck(system, settings, hostName, mail.directory(), nodes);
    DomainWatch.start(
        system,
        settings.domains().checkInterval(),
        check,
        mail.directory()::domains,
        () -> store.leads(0),
        meters);
    if (settings.acme().directory().isPresent()) {
      CommonCertificates common =
          CommonCertificates.start(
              settings.acme(),
              mail.papers(),
              certificates,
              new ServedNames(clientHost, mail.directory(), nodes, dns)::find,
              () -> store.leads(0));
      system.getWhenTerminated().thenRun(common::close);
    }
    return new FrontDesk(
        check,
        new NewNodes(
            settings,
            hostName,
            new NamesOfCluster(nodes, mail.papers()),
            system.dispatchers().lookup(DispatcherSelector.blocking())),
        mail.papers());
  }

  /** What an authority is shown that asks for a token; empty: there is no such challenge. */
  public CompletionStage<Optional<String>> challengeAnswer(String token) {
    return CommonCertificates.answer(papers, token);
  }
}
