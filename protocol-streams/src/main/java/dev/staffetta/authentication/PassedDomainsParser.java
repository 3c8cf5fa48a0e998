package dev.staffetta.authentication;

import dev.staffetta.config.DomainName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Extracts the domains that authenticated a message from a field written by {@link
 * AuthenticationResultsWriter}. Senders control some of the values in it, so text inside quotes is
 * never treated as a token.
 */
public final class PassedDomainsParser {
  /** What names the domain, by method. */
  private static final Map<String, Set<String>> PROPERTIES =
      Map.of(
          "spf=pass", Set.of("smtp.mailfrom", "smtp.helo"),
          "dkim=pass", Set.of("header.d"),
          "dmarc=pass", Set.of("header.from"));

  private PassedDomainsParser() {}

  /**
   * Those that passed SPF, DKIM or DMARC.
   *
   * @param value of the field, unfolded
   */
  public static Set<String> of(String value) {
    Set<String> domains = new LinkedHashSet<>();
    for (AuthMethodResult result :
        ParsedAuthenticationResults.parse(value)
            .map(ParsedAuthenticationResults::results)
            .orElse(List.of())) {
      Set<String> properties =
          PROPERTIES.getOrDefault(result.method() + "=" + result.result(), Set.of());
      for (AuthMethodResult.Property property : result.properties()) {
        if (properties.contains(property.name())) {
          String named = property.value();
          domains.add(DomainName.normalize(named.substring(named.lastIndexOf('@') + 1)));
        }
      }
    }
    domains.remove("");
    return domains;
  }
}
