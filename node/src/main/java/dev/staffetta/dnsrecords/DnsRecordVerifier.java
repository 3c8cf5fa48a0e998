package dev.staffetta.dnsrecords;

import com.google.common.net.InetAddresses;
import dev.staffetta.async.Stages;
import dev.staffetta.config.DomainsSettings.MtaSts;
import dev.staffetta.model.MailAddress;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.DnsResolver.Answer;
import dev.staffetta.relay.pool.SourceAddress;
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
  private final ZoneInputs inputs;
  private final UncachedDnsResolver.LookupSession lookups;
  private final Instant now;

  DnsRecordVerifier(ZoneInputs inputs, UncachedDnsResolver.LookupSession lookups, Instant now) {
    this.inputs = inputs;
    this.lookups = lookups;
    this.now = now;
  }

  CompletionStage<DomainCheckFinding> verify(ExpectedRecordSet expected) {
    return switch (expected.purpose()) {
      case SENDERS -> senders(expected);
      case WEB_HOST -> webHost(expected);
      default ->
          lookups
              .records(expected.name(), expected.type())
              .thenApply(answer -> finding(expected, answer, compare(expected, answer)));
    };
  }

  private DnsRecordVerdict compare(ExpectedRecordSet expected, Answer<String> answer) {
    return answer instanceof Answer.Failed<String> failed
        ? DnsRecordVerdict.unknown(failed.why())
        : DnsRecordComparison.compare(expected, answer.orNone(), inputs.hasAllNodes());
  }

  private DomainCheckFinding finding(
      ExpectedRecordSet expected, Answer<String> answer, DnsRecordVerdict verdict) {
    boolean isRight = verdict.state() == DomainCheckFinding.State.RIGHT;
    ExpectedRecordSet suggested =
        verdict.instead().isEmpty()
            ? expected
            : new ExpectedRecordSet(
                expected.name(),
                expected.type(),
                verdict.instead(),
                expected.purpose(),
                expected.needed(),
                expected.why());
    String remark =
        !isRight && expected.data().isEmpty() && verdict.remark().isEmpty()
            ? expected.why()
            : verdict.remark();
    return new DomainCheckFinding(
        expected.name(),
        expected.type(),
        verdict.state(),
        expected.needed()
            || (verdict.state() == DomainCheckFinding.State.WRONG
                && isHarmfulIfWrong(expected.purpose())),
        answer.orNone(),
        isRight ? List.of() : suggested.lines(),
        remark);
  }

  /** Whether an incorrect record harms mail delivery even if the record is optional. */
  private boolean isHarmfulIfWrong(DnsRecordPurpose purpose) {
    return switch (purpose) {
      // A wrong TLSA record stops DANE senders (RFC 7672 2.2), a wrong SPF record gets our mail
      // rejected, and a wrong CAA record blocks certificate renewal.
      case CERTIFICATE_KEY, SENDERS, AUTHORITIES -> true;
      // Senders use their cached MTA-STS policy, which may omit a new node.
      case TLS_POLICY -> inputs.settings().mtaSts() == MtaSts.ENFORCE;
      default -> false;
    };
  }

  /** Evaluates SPF for node and pool addresses; only the result matters, not the record's text. */
  private CompletionStage<DomainCheckFinding> senders(ExpectedRecordSet expected) {
    boolean isHost = !expected.name().equals(inputs.domain());
    List<MailHost> hosts =
        inputs.hosts().stream()
            .filter(host -> !isHost || host.name().equals(expected.name()))
            .toList();
    Optional<MailAddress> sender =
        isHost ? Optional.empty() : Optional.of(new MailAddress("postmaster", inputs.domain()));
    CompletionStage<Answer<String>> texts = lookups.records(expected.name(), "TXT");
    List<SourceAddress> sources =
        inputs.poolAddresses().stream()
            .filter(source -> !isHost || source.ehloName().equals(expected.name()))
            .toList();
    CompletionStage<List<SpfVerdict>> ofNodes =
        Stages.flatMap(hosts, host -> evaluateSpf(host, sender));
    CompletionStage<List<SpfVerdict>> ofPools =
        Stages.mapInBatches(
            sources, source -> evaluateSpf(source.address(), source.ehloName(), sender));
    return texts.thenCompose(
        answer -> {
          List<String> records =
              answer.orNone().stream().filter(text -> text.startsWith("v=spf1")).toList();
          Answer<String> shown =
              records.isEmpty() ? new Answer.NoRecords<>(false) : new Answer.Found<>(records);
          return ofNodes.thenCombine(
              ofPools,
              (nodes, pools) ->
                  finding(
                      expected,
                      shown,
                      withPools(senders(nodes, answer, records), sources, pools, records)));
        });
  }

  /**
   * Adds the pool addresses to the verdict on the nodes. A suggested record keeps the published
   * terms.
   *
   * @param verdicts one for each source
   */
  private static DnsRecordVerdict withPools(
      DnsRecordVerdict ofNodes,
      List<SourceAddress> sources,
      List<SpfVerdict> verdicts,
      List<String> records) {
    if (records.isEmpty() || ofNodes.state() == DomainCheckFinding.State.UNKNOWN) {
      return ofNodes;
    }
    List<String> missing = new ArrayList<>();
    for (int i = 0; i < sources.size(); i++) {
      SpfVerdict verdict = verdicts.get(i);
      if (verdict.result() == SpfResult.TEMPERROR) {
        return DnsRecordVerdict.unknown(verdict.reason());
      }
      if (verdict.result() == SpfResult.PERMERROR) {
        return DnsRecordVerdict.wrong(verdict.reason());
      }
      if (verdict.result() != SpfResult.PASS) {
        missing.add(ExpectedZoneBuilder.spfTerm(sources.get(i)));
      }
    }
    if (missing.isEmpty()) {
      return ofNodes;
    }
    String terms = String.join(" ", missing);
    String record = ofNodes.instead().isEmpty() ? records.get(0) : ofNodes.instead().get(0);
    return DnsRecordVerdict.wrong("not all pool addresses may send: it lacks " + terms)
        .withReplacement(record.replaceFirst("v=spf1", "v=spf1 " + terms));
  }

  private CompletionStage<SpfVerdict> evaluateSpf(
      InetAddress address, String ehloName, Optional<MailAddress> sender) {
    return SpfCheck.of(new SpfRequest(address, ehloName, sender), ehloName, now, lookups.names());
  }

  private CompletionStage<List<SpfVerdict>> evaluateSpf(
      MailHost host, Optional<MailAddress> sender) {
    return addresses(host)
        .thenCompose(
            addresses ->
                Stages.map(addresses, address -> evaluateSpf(address, host.name(), sender)));
  }

  /** The host's configured addresses or, if it has none, those in DNS. */
  private CompletionStage<List<InetAddress>> addresses(MailHost host) {
    return host.addresses().isEmpty()
        ? published(host.name())
        : CompletableFuture.completedStage(
            host.addresses().stream().map(InetAddresses::forString).toList());
  }

  /** Looks up a host's IPv4 and IPv6 addresses. */
  CompletionStage<List<InetAddress>> published(String host) {
    return lookups
        .names()
        .ipv4(host)
        .thenCombine(
            lookups.names().ipv6(host),
            (ipv4, ipv6) -> Stream.concat(ipv4.orNone().stream(), ipv6.orNone().stream()).toList());
  }

  /**
   * Decides whether SPF allows the nodes to send.
   *
   * @param verdicts one for each known node address
   * @param records the SPF records among the TXT records of the answer
   */
  static DnsRecordVerdict senders(
      List<SpfVerdict> verdicts, Answer<String> answer, List<String> records) {
    if (answer instanceof Answer.Failed<String> failed) {
      return DnsRecordVerdict.unknown(failed.why());
    }
    Optional<SpfVerdict> firstFailure =
        verdicts.stream().filter(verdict -> verdict.result() != SpfResult.PASS).findFirst();
    if (firstFailure.isEmpty()) {
      return records.isEmpty() ? DnsRecordVerdict.missing() : DnsRecordVerdict.RIGHT;
    }
    if (firstFailure.get().result() == SpfResult.TEMPERROR) {
      return DnsRecordVerdict.unknown(firstFailure.get().reason());
    }
    if (records.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    String remark = "not all nodes may send: " + firstFailure.get().reason();
    if (records.size() > 1) {
      return DnsRecordVerdict.wrong(remark);
    }
    return records.get(0).contains(" mx")
        ? DnsRecordVerdict.wrong(
            remark + "; 'mx' allows only the A and AAAA addresses of the MX hosts")
        : DnsRecordVerdict.wrong(remark)
            .withReplacement(DnsRecordComparison.allowingMailHosts(records.get(0)));
  }

  /** Checks that a web host name resolves to a node, by CNAME or by address records. */
  private CompletionStage<DomainCheckFinding> webHost(ExpectedRecordSet expected) {
    return published(expected.name())
        .thenCompose(
            found ->
                found.isEmpty()
                    ? lookups
                        .records(expected.name(), "CNAME")
                        .thenApply(
                            answer -> finding(expected, answer, checkAlias(expected, answer)))
                    : published(inputs.clientHost())
                        .thenApply(
                            clientHostAddresses -> webHost(expected, found, clientHostAddresses)));
  }

  /**
   * Checks a CNAME whose target has no address. If the target is the expected one, the CNAME itself
   * is correct.
   */
  private static DnsRecordVerdict checkAlias(ExpectedRecordSet expected, Answer<String> answer) {
    if (answer instanceof Answer.Failed<String> failed) {
      return DnsRecordVerdict.unknown(failed.why());
    }
    List<String> targets = answer.orNone();
    if (targets.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    String remark = "points to " + String.join(", ", targets) + " which has no address";
    return targets.stream().anyMatch(expected.data().get(0)::equalsIgnoreCase)
        ? DnsRecordVerdict.right(remark)
        : DnsRecordVerdict.wrong(remark);
  }

  private DomainCheckFinding webHost(
      ExpectedRecordSet expected, List<InetAddress> found, List<InetAddress> clientHostAddresses) {
    List<InetAddress> clusterAddresses = new ArrayList<>(clientHostAddresses);
    inputs.hosts().stream()
        .flatMap(host -> host.addresses().stream())
        .map(InetAddresses::forString)
        .forEach(clusterAddresses::add);
    List<String> publishedAddresses = found.stream().map(InetAddresses::toAddrString).toList();
    return finding(
        expected,
        new Answer.Found<>(publishedAddresses),
        found.stream().anyMatch(clusterAddresses::contains)
            ? DnsRecordVerdict.RIGHT
            : DnsRecordVerdict.wrong("points to " + String.join(", ", publishedAddresses)));
  }
}
