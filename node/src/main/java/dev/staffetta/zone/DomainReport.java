package dev.staffetta.zone;

import java.util.List;

/**
 * The result of checking a domain's DNS records and its reachability from outside.
 *
 * @param right whether its mail comes and goes: nothing that is needed is missing or wrong
 * @param silent nodes that did not say how they are seen, so that what concerns them is not checked
 */
public record DomainReport(
    String domain, boolean right, List<String> silent, List<Finding> findings) {
  public DomainReport {
    silent = List.copyOf(silent);
    findings = List.copyOf(findings);
  }

  static DomainReport of(DomainFacts facts, List<Finding> findings) {
    return new DomainReport(
        facts.domain(), findings.stream().noneMatch(Finding::spoilsMail), facts.silent(), findings);
  }
}
