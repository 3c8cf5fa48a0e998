package dev.staffetta.model;

import com.google.common.net.InetAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A domain's OpenID Connect provider, as its {@link DomainSettings} describe it.
 *
 * @param audiences an access token must name one of them
 * @param claim names the account
 * @param scopes empty: the default ones that the provider supports
 * @param caFile empty: Java's trust store
 */
public record OidcSettings(
    String domain,
    String issuer,
    String clientId,
    Optional<String> clientSecret,
    List<String> audiences,
    String claim,
    boolean requiresVerifiedEmail,
    List<String> scopes,
    boolean promptsForConsent,
    Optional<String> caFile,
    boolean createsAccounts,
    boolean allowsLocalPasswords,
    Duration recheckInterval) {
  /** The names of these settings begin with it. */
  public static final String PREFIX = "oidc-";

  /** Kept exactly as written, since tokens must match it exactly (OpenID Connect Core 3.1.3.7). */
  static final SettingType<String> ISSUER_URL =
      new SettingType<>(
          "text",
          "an https:// URL without query or user name (http:// only for loopback)",
          List.of(),
          text -> SettingType.TEXT.parser().apply(text).filter(OidcSettings::isIssuer),
          text -> text);

  private static final Duration DEFAULT_RECHECK = Duration.ofMinutes(5);

  /** Empty if the domain has no provider. */
  public static Optional<OidcSettings> of(String domain, DomainSettings all) {
    String clientId = all.get(DomainSettings.OIDC_CLIENT_ID).orElse("");
    return all.get(DomainSettings.OIDC_ISSUER)
        .map(
            issuer ->
                new OidcSettings(
                    domain,
                    issuer,
                    clientId,
                    all.get(DomainSettings.OIDC_CLIENT_SECRET),
                    all.get(DomainSettings.OIDC_AUDIENCE)
                        .map(OidcSettings::words)
                        .orElse(List.of(clientId)),
                    all.get(DomainSettings.OIDC_CLAIM).orElse("email"),
                    !all.get(DomainSettings.OIDC_EMAIL_VERIFIED).equals(Optional.of("optional")),
                    all.get(DomainSettings.OIDC_SCOPES).map(OidcSettings::words).orElse(List.of()),
                    !all.get(DomainSettings.OIDC_PROMPT).equals(Optional.of("omit")),
                    all.get(DomainSettings.OIDC_CA),
                    all.get(DomainSettings.OIDC_CREATE_ACCOUNTS).equals(Optional.of("on")),
                    !all.get(DomainSettings.OIDC_LOCAL_PASSWORDS).equals(Optional.of("off")),
                    all.get(DomainSettings.OIDC_RECHECK).orElse(DEFAULT_RECHECK)));
  }

  /** Whether the other domain's provider would accept the same tokens, for the same users. */
  public boolean verifiesLike(OidcSettings other) {
    return issuer.equals(other.issuer)
        && clientId.equals(other.clientId)
        && audiences.equals(other.audiences)
        && claim.equals(other.claim)
        && requiresVerifiedEmail == other.requiresVerifiedEmail
        && caFile.equals(other.caFile);
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "OidcSettings[" + domain + ", " + issuer + "]";
  }

  private static List<String> words(String text) {
    return Stream.of(text.split("[ ,]+", -1)).filter(word -> !word.isEmpty()).toList();
  }

  private static boolean isIssuer(String text) {
    try {
      URI url = new URI(text);
      return url.getHost() != null
          && url.getRawUserInfo() == null
          && url.getRawQuery() == null
          && url.getRawFragment() == null
          && ("https".equals(url.getScheme())
              || ("http".equals(url.getScheme()) && isLoopback(url.getHost())));
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static boolean isLoopback(String host) {
    return host.equals("localhost")
        || (InetAddresses.isUriInetAddress(host)
            && InetAddresses.forUriString(host).isLoopbackAddress());
  }
}
