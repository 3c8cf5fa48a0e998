package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.listen.InvalidCertificateException;
import dev.staffetta.listen.PeerCertificate;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Probes a node that does not respond, to find out whether anything is listening and what prevents
 * the connection. Actors are not told why a connection fails.
 *
 * @param tls the TLS of this node's actors; empty if disabled
 * @param movedPeers learns the IP address of each probed node
 */
record ConnectionProbe(Optional<PeerTls> tls, MovedPeerDetector movedPeers) {
  /** How long a connection must stay open to count as accepted by a node. */
  private static final Duration MIN_CONNECTION_TIME = Duration.ofMillis(500);

  private static final String ALERT_PREFIX = "Received fatal alert: ";

  /** Probes a node. Blocks for at most two seconds, plus the DNS lookup. */
  JoinResponse probe(NodeAddress node) {
    int timeout = (int) MIN_CONNECTION_TIME.toMillis();
    try (Socket socket = new Socket()) {
      InetAddress address = InetAddress.getByName(node.host());
      movedPeers.recordAddress(node, address, System.nanoTime());
      socket.connect(new InetSocketAddress(address, node.port()), timeout);
      socket.setSoTimeout(timeout);
      if (!staysOpen(socket)) {
        return new JoinResponse.Unreachable("it is not up");
      }
      return new JoinResponse.Unresponsive(
          tls.isPresent()
              ? diagnoseTls(socket, node, tls.get().certificates().current())
              : "it is still starting, or uses TLS, which this node does not (cluster.tls)");
    } catch (UnknownHostException e) {
      return new JoinResponse.Unreachable("the name has no address");
    } catch (ConnectException e) {
      return new JoinResponse.Unreachable(
          "it is not up", String.valueOf(e.getMessage()).contains("refused"));
    } catch (IOException e) {
      return new JoinResponse.Unreachable("it cannot be reached: " + e.getMessage());
    }
  }

  /**
   * Whether the connection stays open. A proxy in front of a stopped node accepts it too, but
   * closes it at once.
   */
  private static boolean staysOpen(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() >= 0;
    } catch (SocketTimeoutException e) {
      // The peer is waiting for this side to speak first.
      return true;
    }
  }

  /**
   * Performs a TLS handshake and describes what is wrong. It presents this node's certificate even
   * if the peer's is invalid, so that both sides learn the cause. No data is sent.
   */
  private static String diagnoseTls(
      Socket socket, NodeAddress node, PeerCertificate localCertificate) {
    try {
      RecordingTrustManager recorder = new RecordingTrustManager(localCertificate.trust());
      SSLSocketFactory factory = localCertificate.context(recorder).getSocketFactory();
      try (SSLSocket secured =
          (SSLSocket) factory.createSocket(socket, node.host(), node.port(), true)) {
        return diagnoseTls(secured, localCertificate, recorder);
      }
    } catch (IOException e) {
      return "it closed the connection";
    } catch (InvalidCertificateException e) {
      return e.getMessage();
    }
  }

  private static String diagnoseTls(
      SSLSocket secured, PeerCertificate localCertificate, RecordingTrustManager recorder) {
    try {
      secured.startHandshake();
      // A client learns only after the handshake whether its certificate was accepted (RFC 8446
      // 4.4.2.4).
      secured.getInputStream().read();
      return recorder.certificateProblem.orElse("it closed the connection");
    } catch (SocketTimeoutException e) {
      return recorder.certificateProblem.orElse(
          recorder.hasSeenCertificate
              ? "it is still starting, or is hung"
              : "it is hung, does not use TLS, or is another program");
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      if (message.startsWith(ALERT_PREFIX)) {
        return recorder.certificateProblem.orElse(
            refusal(localCertificate, message.substring(ALERT_PREFIX.length())));
      }
      // The reset of a connection may overtake the alert that was sent before it.
      return recorder.hasSeenCertificate
          ? recorder.certificateProblem.orElse(refusal(localCertificate, "it gives no reason"))
          : "it does not use TLS, like earlier versions and nodes with cluster.allow-plaintext";
    }
  }

  private static String refusal(PeerCertificate localCertificate, String reason) {
    return "it refuses this node's %s: %s".formatted(localCertificate, reason);
  }

  /**
   * Records what is wrong with the peer's certificate, and lets the handshake continue. Used by one
   * thread.
   */
  private static final class RecordingTrustManager implements X509TrustManager {
    private final X509TrustManager delegate;
    private Optional<String> certificateProblem = Optional.empty();

    /** Whether the peer has presented a certificate, and so speaks TLS. */
    private boolean hasSeenCertificate;

    RecordingTrustManager(X509TrustManager delegate) {
      this.delegate = delegate;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {
      hasSeenCertificate = true;
      try {
        delegate.checkServerTrusted(chain, type);
      } catch (CertificateException e) {
        certificateProblem = Optional.of(LoggingTrustManager.reason(chain, e, Instant.now()));
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      delegate.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return delegate.getAcceptedIssuers();
    }
  }
}
