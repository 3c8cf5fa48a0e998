package dev.staffetta.store.link;

import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.group.ChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.group.DefaultChannelGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.GlobalEventExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's TLS connections with other nodes. TLS checks a certificate only in the handshake, so a
 * peer that is no longer trusted has to be disconnected.
 *
 * <p>Thread-safe. Connections get their credentials under the lock, so none that has outdated ones
 * escapes {@link #closeUnless}.
 */
public final class TlsConnections {
  private static final Logger log = LoggerFactory.getLogger(TlsConnections.class);

  private final ChannelGroup links = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  /** Of other transports, which tell us neither their sockets nor when they close. */
  private final Set<SSLEngine> engines = Collections.newSetFromMap(new WeakHashMap<>());

  synchronized void secure(Channel link, Supplier<SslHandler> handler) {
    link.pipeline().addLast(handler.get());
    links.add(link);
  }

  synchronized SSLEngine add(Supplier<SSLEngine> factory) {
    SSLEngine engine = factory.get();
    engines.add(engine);
    return engine;
  }

  /**
   * Closes the connections of all other peers, and those whose handshake has not identified the
   * peer yet. Another transport's connection carries no more data, and closes at its next use.
   */
  public synchronized void closeUnless(Predicate<X509Certificate> isTrusted) {
    for (Channel link : links) {
      SslHandler handler = link.pipeline().get(SslHandler.class);
      if (handler != null && !hasPeer(handler.engine(), isTrusted)) {
        var unused = link.close();
      }
    }
    engines.stream().filter(engine -> !hasPeer(engine, isTrusted)).forEach(TlsConnections::close);
  }

  private static boolean hasPeer(SSLEngine engine, Predicate<X509Certificate> isTrusted) {
    try {
      return isTrusted.test((X509Certificate) engine.getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private static void close(SSLEngine engine) {
    engine.closeOutbound();
    try {
      engine.closeInbound();
    } catch (SSLException e) {
      log.debug("Closed a connection without the peer's close_notify", e);
    }
  }
}
