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
  /** The properties that name the authenticated domain, by method and result. */
  private static final Map<String, Set<String>> DOMAIN_PROPERTIES =
      Map.of(
          "spf=pass", Set.of("smtp.mailfrom", "smtp.helo"),
          "dkim=pass", Set.of("header.d"),
          "dmarc=pass", Set.of("header.from"));

  private PassedDomainsParser() {}

  /**
   * Returns the domains that passed SPF, DKIM or DMARC.
   *
   * @param value the unfolded field value
   */
  public static Set<String> of(String value) {
    Set<String> domains = new LinkedHashSet<>();
    for (AuthMethodResult result :
        ParsedAuthenticationResults.parse(value)
            .map(ParsedAuthenticationResults::results)
            .orElse(List.of())) {
      Set<String> properties =
          DOMAIN_PROPERTIES.getOrDefault(result.method() + "=" + result.result(), Set.of());
      for (AuthMethodResult.Property property : result.properties()) {
        if (properties.contains(property.name())) {
          String identity = property.value();
          domains.add(DomainName.normalize(identity.substring(identity.lastIndexOf('@') + 1)));
        }
      }
    }
    domains.remove("");
    return domains;
  }
}
