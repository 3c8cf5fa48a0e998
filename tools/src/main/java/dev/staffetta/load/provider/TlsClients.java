package dev.staffetta.load.provider;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Opens TLS connections that offer the session ticket of an earlier one, as phones do. A run is too
 * short for each account to get a ticket first, so accounts share them. Thread-safe.
 */
final class TlsClients {
  private final Certificate serverCertificate;
  private final AtomicLong handshakes = new AtomicLong();
  private final AtomicLong fullHandshakes = new AtomicLong();

  /** By port. A context holds one single-use ticket, so it serves one connection at a time. */
  private final Map<Integer, Queue<SSLContext>> unusedContexts = new ConcurrentHashMap<>();

  interface Session {
    void run(Socket socket) throws IOException;
  }

  TlsClients(Path certificate) throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(certificate)) {
      serverCertificate = CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  /** Runs a session, which connects its socket to this port, and closes it unless it fails. */
  void run(int port, Session session) throws IOException {
    Queue<SSLContext> unused =
        unusedContexts.computeIfAbsent(port, first -> new ConcurrentLinkedQueue<>());
    SSLContext context =
        Objects.requireNonNullElseGet(
            unused.poll(), () -> newContext(fullHandshakes::incrementAndGet));
    Socket socket = context.getSocketFactory().createSocket();
    handshakes.incrementAndGet();
    try {
      session.run(socket);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    unused.add(context);
  }

  /** For a remote mail server, which has no ticket. Its handshakes are not counted. */
  SSLSocketFactory withoutTicket() {
    return newContext(() -> {}).getSocketFactory();
  }

  long handshakes() {
    return handshakes.get();
  }

  long fullHandshakes() {
    return fullHandshakes.get();
  }

  private SSLContext newContext(Runnable onFullHandshake) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          new KeyManager[0], new TrustManager[] {new CountingTrustManager(onFullHandshake)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A server sends its certificate only in a full handshake (RFC 8446 2.2). */
  private final class CountingTrustManager implements X509TrustManager {
    private final Runnable onFullHandshake;

    CountingTrustManager(Runnable onFullHandshake) {
      this.onFullHandshake = onFullHandshake;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      onFullHandshake.run();
      if (!chain[0].equals(serverCertificate)) {
        throw new CertificateException("not the benchmark's certificate");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("client certificates are not used");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
