package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.listen.InvalidCertificateException;
import dev.staffetta.listen.PeerCertificate;
import java.io.IOException;
import java.net.ConnectException;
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
 * @param tls as this node's actors have it; empty: none
 */
record ConnectionProbe(Optional<PeerTls> tls) {
  /** How long a connection must last to be one. */
  private static final Duration MIN_CONNECTION_TIME = Duration.ofMillis(500);

  private static final String ALERT = "Received fatal alert: ";

  /** Blocks, for two seconds at most, and for a look at the name. */
  JoinResponse probe(NodeAddress node) {
    int timeout = (int) MIN_CONNECTION_TIME.toMillis();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(node.host(), node.port()), timeout);
      socket.setSoTimeout(timeout);
      if (!isKept(socket)) {
        return new JoinResponse.Unreachable("it is not up");
      }
      return new JoinResponse.Unresponsive(
          tls.isPresent()
              ? introduce(socket, node, tls.get().certificates().current())
              : "it is still starting, or uses TLS, which this node does not (cluster.tls)");
    } catch (UnknownHostException e) {
      return new JoinResponse.Unreachable("the name has no address");
    } catch (ConnectException e) {
      return new JoinResponse.Unreachable("it is not up");
    } catch (IOException e) {
      return new JoinResponse.Unreachable("it cannot be reached: " + e.getMessage());
    }
  }

  /** A proxy before a node that is down takes a connection too, but closes it at once. */
  private static boolean isKept(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() >= 0;
    } catch (SocketTimeoutException e) {
      // It waits for what this side says first.
      return true;
    }
  }

  /**
   * Shows this node's certificate, also to one whose own is no good, so that both sides learn what
   * is wrong. Nothing else is said.
   */
  private static String introduce(Socket socket, NodeAddress node, PeerCertificate own) {
    try {
      RecordingTrustManager judgement = new RecordingTrustManager(own.trust());
      SSLSocketFactory factory = own.context(judgement).getSocketFactory();
      try (SSLSocket secured =
          (SSLSocket) factory.createSocket(socket, node.host(), node.port(), true)) {
        return introduce(secured, own, judgement);
      }
    } catch (IOException e) {
      return "it closed the connection";
    } catch (InvalidCertificateException e) {
      return e.getMessage();
    }
  }

  private static String introduce(
      SSLSocket secured, PeerCertificate own, RecordingTrustManager judgement) {
    try {
      secured.startHandshake();
      // What becomes of a client's certificate it hears after the handshake (RFC 8446 4.4.2.4).
      secured.getInputStream().read();
      return judgement.objection.orElse("it closed the connection");
    } catch (SocketTimeoutException e) {
      return judgement.objection.orElse(
          judgement.isMade
              ? "it is still starting, or is hung"
              : "it is hung, does not use TLS, or is another program");
    } catch (IOException e) {
      String said = String.valueOf(e.getMessage());
      if (said.startsWith(ALERT)) {
        return judgement.objection.orElse(refusal(own, said.substring(ALERT.length())));
      }
      // The reset of a connection may overtake the alert that was sent before it.
      return judgement.isMade
          ? judgement.objection.orElse(refusal(own, "it gives no reason"))
          : "it does not use TLS, like earlier versions and nodes with cluster.allow-plaintext";
    }
  }

  private static String refusal(PeerCertificate own, String why) {
    return "it refuses this node's %s: %s".formatted(own, why);
  }

  /** Notes what is wrong with the other's certificate and goes on. Of one thread. */
  private static final class RecordingTrustManager implements X509TrustManager {
    private final X509TrustManager judge;
    private Optional<String> objection = Optional.empty();

    /** Whether the other has shown a certificate, and so speaks TLS. */
    private boolean isMade;

    RecordingTrustManager(X509TrustManager judge) {
      this.judge = judge;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {
      isMade = true;
      try {
        judge.checkServerTrusted(chain, type);
      } catch (CertificateException e) {
        objection = Optional.of(LoggingTrustManager.reason(chain, e, Instant.now()));
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      judge.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return judge.getAcceptedIssuers();
    }
  }
}
