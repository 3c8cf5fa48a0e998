package dev.staffetta.dnsrecords;

import com.google.common.net.InetAddresses;
import dev.staffetta.async.Stages;
import dev.staffetta.config.DomainsSettings.MtaSts;
import dev.staffetta.model.MailAddress;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.DnsResolver.Answer;
import dev.staffetta.relay.route.UncachedDnsResolver;
import dev.staffetta.spf.SpfCheck;
import dev.staffetta.spf.SpfRequest;
import dev.staffetta.spf.SpfResult;
import dev.staffetta.spf.SpfVerdict;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Looks up the expected records in DNS and verifies that they serve their purpose. The returned
 * stages never fail.
 */
final class DnsRecordVerifier {
  private final ZoneInputs facts;
  private final UncachedDnsResolver.LookupSession look;
  private final Instant now;

  DnsRecordVerifier(ZoneInputs facts, UncachedDnsResolver.LookupSession look, Instant now) {
    this.facts = facts;
    this.look = look;
    this.now = now;
  }

  CompletionStage<DomainCheckFinding> verify(ExpectedRecordSet wanted) {
    return switch (wanted.purpose()) {
      case SENDERS -> senders(wanted);
      case WEB_HOST -> webHost(wanted);
      default ->
          look.records(wanted.name(), wanted.type())
              .thenApply(answer -> finding(wanted, answer, compared(wanted, answer)));
    };
  }

  private DnsRecordVerdict compared(ExpectedRecordSet wanted, Answer<String> answer) {
    return answer instanceof Answer.Failed<String> failed
        ? DnsRecordVerdict.unknown(failed.why())
        : DnsRecordComparison.compare(wanted, answer.orNone(), facts.hasAllNodes());
  }

  private DomainCheckFinding finding(
      ExpectedRecordSet wanted, Answer<String> answer, DnsRecordVerdict verdict) {
    boolean isRight = verdict.state() == DomainCheckFinding.State.RIGHT;
    ExpectedRecordSet better =
        verdict.instead().isEmpty()
            ? wanted
            : new ExpectedRecordSet(
                wanted.name(),
                wanted.type(),
                verdict.instead(),
                wanted.purpose(),
                wanted.needed(),
                wanted.why());
    String remark =
        !isRight && wanted.data().isEmpty() && verdict.remark().isEmpty()
            ? wanted.why()
            : verdict.remark();
    return new DomainCheckFinding(
        wanted.name(),
        wanted.type(),
        verdict.state(),
        wanted.needed()
            || (verdict.state() == DomainCheckFinding.State.WRONG && harms(wanted.purpose())),
        answer.orNone(),
        isRight ? List.of() : better.lines(),
        remark);
  }

  /** Whether mail suffers from a wrong record, even where it would do without one. */
  private boolean harms(DnsRecordPurpose purpose) {
    return switch (purpose) {
      // Who checks it sends nothing (RFC 7672 2.2); who is told that a host may not send takes
      // nothing from it; who may issue no certificate renews none.
      case CERTIFICATE_KEY, SENDERS, AUTHORITIES -> true;
      // Senders go by the policy that they know, which may leave out a new node.
      case TLS_POLICY -> facts.settings().mtaSts() == MtaSts.ENFORCE;
      default -> false;
    };
  }

  /** Whatever the record says, what counts is whether the nodes pass. */
  private CompletionStage<DomainCheckFinding> senders(ExpectedRecordSet wanted) {
    boolean isHost = !wanted.name().equals(facts.domain());
    List<MailHost> hosts =
        facts.hosts().stream()
            .filter(host -> !isHost || host.name().equals(wanted.name()))
            .toList();
    Optional<MailAddress> sender =
        isHost ? Optional.empty() : Optional.of(new MailAddress("postmaster", facts.domain()));
    CompletionStage<Answer<String>> texts = look.records(wanted.name(), "TXT");
    return Stages.all(hosts.stream().map(host -> verdicts(host, sender)).toList())
        .thenCombine(
            texts,
            (verdicts, answer) -> {
              List<String> records =
                  answer.orNone().stream().filter(text -> text.startsWith("v=spf1")).toList();
              Answer<String> shown =
                  records.isEmpty() ? new Answer.NoRecords<>(false) : new Answer.Found<>(records);
              return finding(
                  wanted,
                  shown,
                  senders(verdicts.stream().flatMap(List::stream).toList(), answer, records));
            });
  }

  private CompletionStage<List<SpfVerdict>> verdicts(MailHost host, Optional<MailAddress> sender) {
    return addresses(host)
        .thenCompose(
            addresses ->
                Stages.all(
                    addresses.stream()
                        .map(
                            address ->
                                SpfCheck.of(
                                    new SpfRequest(address, host.name(), sender),
                                    host.name(),
                                    now,
                                    look.names()))
                        .toList()));
  }

  /** Those that it knows, or else those that DNS has. */
  private CompletionStage<List<InetAddress>> addresses(MailHost host) {
    return host.addresses().isEmpty()
        ? published(host.name())
        : CompletableFuture.completedStage(
            host.addresses().stream().map(InetAddresses::forString).toList());
  }

  /** What DNS has, of both families. */
  CompletionStage<List<InetAddress>> published(String host) {
    return look.names()
        .ipv4(host)
        .thenCombine(
            look.names().ipv6(host),
            (ipv4, ipv6) -> Stream.concat(ipv4.orNone().stream(), ipv6.orNone().stream()).toList());
  }

  /**
   * Whether the nodes may send.
   *
   * @param verdicts one for each address that is known of them
   * @param records those of SPF among the texts that were answered
   */
  static DnsRecordVerdict senders(
      List<SpfVerdict> verdicts, Answer<String> answer, List<String> records) {
    if (answer instanceof Answer.Failed<String> failed) {
      return DnsRecordVerdict.unknown(failed.why());
    }
    Optional<SpfVerdict> trouble =
        verdicts.stream().filter(verdict -> verdict.result() != SpfResult.PASS).findFirst();
    if (trouble.isEmpty()) {
      return records.isEmpty() ? DnsRecordVerdict.missing() : DnsRecordVerdict.RIGHT;
    }
    if (trouble.get().result() == SpfResult.TEMPERROR) {
      return DnsRecordVerdict.unknown(trouble.get().reason());
    }
    if (records.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    DnsRecordVerdict wrong =
        DnsRecordVerdict.wrong("not all nodes may send: " + trouble.get().reason());
    return records.size() == 1 && !records.get(0).contains(" mx")
        ? wrong.withReplacement(DnsRecordComparison.allowingMailHosts(records.get(0)))
        : wrong;
  }

  /** Whether by a CNAME record or by addresses, it has to lead to a node. */
  private CompletionStage<DomainCheckFinding> webHost(ExpectedRecordSet wanted) {
    return published(wanted.name())
        .thenCompose(
            found ->
                found.isEmpty()
                    ? look.records(wanted.name(), "CNAME")
                        .thenApply(answer -> finding(wanted, answer, alias(wanted, answer)))
                    : published(facts.clientHost())
                        .thenApply(clients -> webHost(wanted, found, clients)));
  }

  /** One that leads to a name without addresses is there: what is missing is that name's. */
  private static DnsRecordVerdict alias(ExpectedRecordSet wanted, Answer<String> answer) {
    if (answer instanceof Answer.Failed<String> failed) {
      return DnsRecordVerdict.unknown(failed.why());
    }
    List<String> targets = answer.orNone();
    if (targets.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    String remark = "points to " + String.join(", ", targets) + " which has no address";
    return targets.stream().anyMatch(wanted.data().get(0)::equalsIgnoreCase)
        ? DnsRecordVerdict.right(remark)
        : DnsRecordVerdict.wrong(remark);
  }

  private DomainCheckFinding webHost(
      ExpectedRecordSet wanted, List<InetAddress> found, List<InetAddress> clients) {
    List<InetAddress> own = new ArrayList<>(clients);
    facts.hosts().stream()
        .flatMap(host -> host.addresses().stream())
        .map(InetAddresses::forString)
        .forEach(own::add);
    List<String> there = found.stream().map(InetAddresses::toAddrString).toList();
    return finding(
        wanted,
        new Answer.Found<>(there),
        found.stream().anyMatch(own::contains)
            ? DnsRecordVerdict.RIGHT
            : DnsRecordVerdict.wrong("points to " + String.join(", ", there)));
  }
}
