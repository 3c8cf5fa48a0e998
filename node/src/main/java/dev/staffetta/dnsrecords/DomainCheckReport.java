package dev.staffetta.dnsrecords;

import java.util.List;

/**
 * The result of checking a domain's DNS records and its reachability from outside.
 *
 * @param right whether its mail comes and goes: nothing that is needed is missing or wrong
 * @param silent nodes that did not say how they are seen, so that what concerns them is not checked
 */
public record DomainCheckReport(
    String domain, boolean right, List<String> silent, List<DomainCheckFinding> findings) {
  public DomainCheckReport {
    silent = List.copyOf(silent);
    findings = List.copyOf(findings);
  }

  static DomainCheckReport of(ZoneInputs facts, List<DomainCheckFinding> findings) {
    return new DomainCheckReport(
        facts.domain(),
        findings.stream().noneMatch(DomainCheckFinding::affectsMail),
        facts.silent(),
        findings);
  }
}
