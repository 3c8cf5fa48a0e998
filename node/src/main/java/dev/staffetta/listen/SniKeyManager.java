package dev.staffetta.listen;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Selects the certificate for the name that a client requests by SNI (RFC 6066 3). A client that
 * requests no name, or one without a certificate, gets the first certificate.
 */
final class SniKeyManager extends X509ExtendedKeyManager {
  /** By which an authority asks for the answer to its challenge (RFC 8737 6.2). */
  static final String CHALLENGE = "acme-tls/1";

  private static final int DNS_NAME = 2;

  private final Map<String, ServerCertificate> byAlias = new HashMap<>();
  private final Map<String, String> byName = new HashMap<>();
  private final Set<String> reserved;
  private final Function<String, Optional<ServerCertificate>> onDemand;

  /**
   * Holds a certificate that was loaded on demand until its handshake has fetched it by its alias.
   */
  private final Cache<String, ServerCertificate> loaded =
      CacheBuilder.newBuilder()
          .maximumSize(OnDemandCertificates.MAX_CACHED)
          .expireAfterWrite(Duration.ofMinutes(1))
          .build();

  /**
   * @param certificates at least one
   * @param reserved names and wildcards that get the first certificate even if another one matches
   *     better
   * @param challenges answers to an authority, by name
   * @param onDemand finds the certificate for any other name
   */
  SniKeyManager(
      List<ServerCertificate> certificates,
      Set<String> reserved,
      Map<String, ServerCertificate> challenges,
      Function<String, Optional<ServerCertificate>> onDemand) {
    this.onDemand = onDemand;
    this.reserved = Set.copyOf(reserved);
    for (int i = 0; i < certificates.size(); i++) {
      String alias = Integer.toString(i);
      byAlias.put(alias, certificates.get(i));
      names(certificates.get(i)).forEach(name -> byName.putIfAbsent(name, alias));
    }
    challenges.forEach((name, answer) -> byAlias.put(challenge(name), answer));
  }

  private static String challenge(String name) {
    return "for " + name;
  }

  /** Those that a certificate is good for, lower-case. */
  static List<String> names(ServerCertificate certificate) {
    try {
      return Optional.ofNullable(certificate.leaf().getSubjectAlternativeNames())
          .orElse(List.of())
          .stream()
          .filter(name -> name.get(0).equals(DNS_NAME))
          .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
          .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    Optional<String> asked = asked(engine.getHandshakeSession());
    String alias =
        CHALLENGE.equals(engine.getHandshakeApplicationProtocol())
            ? challenge(asked.orElse(""))
            : asked.flatMap(this::alias).orElse("0");
    return certificate(alias)
            .filter(chosen -> chosen.key().getAlgorithm().equals(keyType))
            .isPresent()
        ? alias
        : null;
  }

  private static Optional<String> asked(SSLSession session) {
    return session instanceof ExtendedSSLSession extended
        ? extended.getRequestedServerNames().stream()
            .filter(SNIHostName.class::isInstance)
            .map(name -> ((SNIHostName) name).getAsciiName().toLowerCase(Locale.ROOT))
            .findFirst()
        : Optional.empty();
  }

  /** Of the name itself, or of all in its place (RFC 9525 6.3). */
  private Optional<String> alias(String name) {
    String wildcard = name.replaceFirst("^[^.]*", "*");
    if (reserved.contains(name) || reserved.contains(wildcard)) {
      return Optional.empty();
    }
    return Optional.ofNullable(byName.get(name))
        .or(() -> Optional.ofNullable(byName.get(wildcard)))
        .or(() -> onDemand.apply(name).map(this::register));
  }

  private String register(ServerCertificate certificate) {
    String alias = certificate.leaf().getSerialNumber() + " " + names(certificate);
    loaded.put(alias, certificate);
    return alias;
  }

  private Optional<ServerCertificate> certificate(String alias) {
    return Optional.ofNullable(byAlias.get(alias))
        .or(() -> Optional.ofNullable(loaded.getIfPresent(alias)));
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return certificate(alias).orElseThrow().key();
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return certificate(alias).orElseThrow().chain().toArray(X509Certificate[]::new);
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    throw new UnsupportedOperationException("listeners have engines, not sockets");
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return byAlias.keySet().toArray(String[]::new);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return new String[0];
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return null;
  }
}
