package dev.staffetta.store.link;

import dev.staffetta.store.api.StoreException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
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

  /** A node that takes connections and does not go on, as a stopped one, is given up soon. */
  private static final long HANDSHAKE_MILLIS = 3_000;

  /**
   * What a node shows, and whom it believes.
   *
   * @param chain the node's certificate, and what it takes to get from it to the authority. Its
   *     subject alternative names hold the host by which the peers reach it
   */
  public record Identity(
      PrivateKey key, List<X509Certificate> chain, X509ExtendedTrustManager peers) {
    public Identity {
      chain = List.copyOf(chain);
    }
  }

  /** Both sides' TLS by one identity. */
  private record Contexts(Identity identity, SslContext asked, SslContext asking) {
    static Contexts of(Identity identity) throws SSLException {
      X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
      return new Contexts(
          identity,
          SslContextBuilder.forServer(identity.key(), chain)
              .trustManager(identity.peers())
              .clientAuth(ClientAuth.REQUIRE)
              .build(),
          SslContextBuilder.forClient()
              .keyManager(identity.key(), chain)
              .trustManager(identity.peers())
              .build());
    }
  }

  private final Supplier<Identity> identity;

  /** Changes with the identity. */
  private volatile Contexts last;

  /**
   * By an identity that may become another.
   *
   * @param identity asked at each connection, so it must not block
   */
  public LinkTls(Supplier<Identity> identity) throws SSLException {
    this.identity = identity;
    this.last = Contexts.of(identity.get());
  }

  /** By what a node proves itself with; empty: all is plain. */
  public static Optional<LinkTls> of(Optional<TransportSecurity> security) {
    return security.map(
        given -> {
          try {
            return new LinkTls(given::identity);
          } catch (SSLException e) {
            throw new StoreException("the store's TLS cannot be set up: " + e.getMessage(), e);
          }
        });
  }

  private Contexts current() {
    Identity now = identity.get();
    Contexts contexts = last;
    if (!contexts.identity().equals(now)) {
      try {
        contexts = Contexts.of(now);
        last = contexts;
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
    Contexts contexts = current();
    SSLEngine engine =
        (isClient ? contexts.asking() : contexts.asked()).newEngine(ByteBufAllocator.DEFAULT);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(null);
    engine.setSSLParameters(parameters);
    return engine;
  }

  SslHandler serverHandler(ByteBufAllocator allocator) {
    SslHandler handler = current().asked().newHandler(allocator);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
    return handler;
  }

  SslHandler clientHandler(ByteBufAllocator allocator, String host, int port) {
    SslHandler handler = current().asking().newHandler(allocator, host, port);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
    SSLEngine engine = handler.engine();
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return handler;
  }
}
