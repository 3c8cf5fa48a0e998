package dev.staffetta.store.link;

import dev.staffetta.config.Libc;
import dev.staffetta.store.api.StoreException;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS for links: both sides present a certificate from the same CA, and the server's must
 * match its address.
 *
 * <p>Thread-safe.
 */
public final class LinkTls {
  private static final Logger log = LoggerFactory.getLogger(LinkTls.class);

  /** The tag of a subject alternative name (RFC 5280 4.2.1.6). */
  private static final int DNS_NAME = 2;

  /**
   * The TLS handshake timeout; short, so that a node that accepts connections but does not respond,
   * such as a suspended one, is detected soon.
   */
  private static final long HANDSHAKE_TIMEOUT_MILLIS = 3_000;

  /**
   * A node's TLS credentials, and the trust manager for its peers.
   *
   * @param chain the node's certificate and the intermediates up to the CA. Its subject alternative
   *     names contain the host by which peers reach the node
   */
  public record Identity(
      PrivateKey key, List<X509Certificate> chain, X509ExtendedTrustManager peers) {
    public Identity {
      chain = List.copyOf(chain);
    }
  }

  /** The server and client TLS contexts for one identity. */
  private record Contexts(Identity identity, SslContext server, SslContext client) {
    static Contexts of(Identity identity) throws SSLException {
      X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
      // Asking Netty for its default loads BoringSSL.
      SslProvider provider = Libc.isMusl() ? SslProvider.JDK : SslContext.defaultServerProvider();
      return new Contexts(
          identity,
          SslContextBuilder.forServer(identity.key(), chain)
              .sslProvider(provider)
              .trustManager(identity.peers())
              .clientAuth(ClientAuth.REQUIRE)
              .build(),
          SslContextBuilder.forClient()
              .sslProvider(provider)
              .keyManager(identity.key(), chain)
              .trustManager(identity.peers())
              .build());
    }
  }

  private final Supplier<Identity> identity;
  private final TlsConnections connections;

  /** The contexts for the latest identity; rebuilt when it changes. */
  private volatile Contexts cachedContexts;

  /**
   * Creates the TLS setup for an identity that may change.
   *
   * @param identity called for each connection, so it must not block
   */
  public LinkTls(Supplier<Identity> identity) throws SSLException {
    this(identity, new TlsConnections());
  }

  private LinkTls(Supplier<Identity> identity, TlsConnections connections) throws SSLException {
    this.identity = identity;
    this.connections = connections;
    this.cachedContexts = Contexts.of(identity.get());
  }

  /** Creates the TLS setup from a node's credentials; empty if links are plaintext. */
  public static Optional<LinkTls> of(Optional<TransportSecurity> security) {
    return security.map(
        credentials -> {
          try {
            return new LinkTls(credentials::identity, credentials.connections());
          } catch (SSLException e) {
            throw new StoreException("the store's TLS cannot be set up: " + e.getMessage(), e);
          }
        });
  }

  private Contexts current() {
    Identity currentIdentity = identity.get();
    Contexts contexts = cachedContexts;
    if (!contexts.identity().equals(currentIdentity)) {
      try {
        contexts = Contexts.of(currentIdentity);
        cachedContexts = contexts;
      } catch (SSLException e) {
        log.warn("Raft TLS keeps using the old certificate: {}", e.getMessage());
      }
    }
    return contexts;
  }

  /**
   * An engine for another transport between nodes, which checks no host name. Like those of links,
   * it is BoringSSL where that can be loaded: the JDK's uses the CPU's AES instructions only in
   * code from the optimizing compiler.
   */
  public SSLEngine newEngine(boolean isClient) {
    SSLEngine engine =
        connections.add(
            () ->
                (isClient ? current().client() : current().server())
                    .newEngine(ByteBufAllocator.DEFAULT));
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(null);
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** A client engine for another transport, which checks the server's name as links do. */
  public SSLEngine newVerifyingEngine(String host, int port) {
    return withHostVerification(
        connections.add(() -> current().client().newEngine(ByteBufAllocator.DEFAULT, host, port)));
  }

  /** Adds TLS to an accepted connection. */
  void secureServer(Channel link) {
    connections.secure(link, () -> withTimeout(current().server().newHandler(link.alloc())));
  }

  /** Adds TLS to a connection to {@code host:port}. */
  void secureClient(Channel link, String host, int port) {
    connections.secure(
        link,
        () -> {
          SslHandler handler = withTimeout(current().client().newHandler(link.alloc(), host, port));
          withHostVerification(handler.engine());
          return handler;
        });
  }

  /** Whether the peer's certificate has no DNS name but this one, so no other node can show it. */
  static boolean isCertifiedOnlyFor(Channel link, String host) {
    SslHandler handler = link.pipeline().get(SslHandler.class);
    if (handler == null) {
      return false;
    }
    try {
      Collection<List<?>> names =
          ((X509Certificate) handler.engine().getSession().getPeerCertificates()[0])
              .getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .filter(name -> name.get(0).equals(DNS_NAME))
              .allMatch(name -> host.equalsIgnoreCase((String) name.get(1)));
    } catch (SSLException | CertificateParsingException e) {
      return false;
    }
  }

  private static SslHandler withTimeout(SslHandler handler) {
    handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MILLIS);
    return handler;
  }

  private static SSLEngine withHostVerification(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return engine;
  }
}
