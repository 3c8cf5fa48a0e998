package dev.staffetta.smtp.client;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** The client-side TLS state of one connection to a hop. */
final class HopTls {
  private final NextHop hop;
  private final HopTrustManager trustManager;
  private volatile Optional<SSLEngine> engine = Optional.empty();

  HopTls(NextHop hop, X509TrustManager caTrustManager) {
    this.hop = hop;
    this.trustManager = new HopTrustManager(hop.security(), caTrustManager);
  }

  /** Creates the engine for the handshake, with TLS 1.2 and 1.3. */
  SSLEngine engine() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {trustManager}, null);
      SSLEngine newEngine = context.createSSLEngine(hop.host(), hop.address().getPort());
      newEngine.setUseClientMode(true);
      newEngine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
      SSLParameters parameters = newEngine.getSSLParameters();
      parameters.setServerNames(serverName().<List<SNIServerName>>map(List::of).orElse(List.of()));
      newEngine.setSSLParameters(parameters);
      engine = Optional.of(newEngine);
      return newEngine;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not available in this JDK", e);
    }
  }

  /** The SNI name; empty for an IP address, which SNI does not allow (RFC 6066 3). */
  private Optional<SNIHostName> serverName() {
    String host = hop.security().serverName().orElse(hop.host());
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    boolean isAddress = name.contains(":") || name.matches("[0-9.]+") || name.startsWith("[");
    try {
      return isAddress ? Optional.empty() : Optional.of(new SNIHostName(name));
    } catch (IllegalArgumentException notAName) {
      return Optional.empty();
    }
  }

  /** Describes a TLS failure: why the certificate was rejected if it was, else the TLS error. */
  String failure(String tlsError) {
    return trustManager
        .refusal()
        .map(refusal -> "the certificate was rejected: " + refusal)
        .orElse("TLS failed: " + tlsError);
  }

  /** The problem with the certificate; empty if it was valid or none was presented. */
  Optional<TlsProblem> problem() {
    return trustManager.problem();
  }

  /** The protocol and cipher suite; empty unless a handshake has completed. */
  Optional<String> established() {
    return engine
        .map(SSLEngine::getSession)
        .filter(SSLSession::isValid)
        .map(session -> session.getProtocol() + " " + session.getCipherSuite());
  }
}
