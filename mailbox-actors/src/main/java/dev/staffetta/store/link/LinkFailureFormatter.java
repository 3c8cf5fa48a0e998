package dev.staffetta.store.link;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;

/** Explains to an operator why the stores of two nodes cannot connect. */
final class LinkFailureFormatter {
  private LinkFailureFormatter() {}

  /** Describes any failure of a connection. */
  static String describe(Throwable failure) {
    return ofTls(failure)
        .orElseGet(
            () -> {
              if (failure instanceof ClosedChannelException || isClosedDuringHandshake(failure)) {
                return "it closed the connection";
              }
              return failure.getMessage() == null
                  ? failure.getClass().getSimpleName()
                  : failure.getMessage();
            });
  }

  /** Describes a TLS failure; empty for any other failure. */
  static Optional<String> ofTls(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return Optional.of(
            "it does not use TLS, like earlier versions and nodes with cluster.allow-plaintext");
      }
      if (cause instanceof SSLException && !isClosedDuringHandshake(cause)) {
        String message = String.valueOf(certificateCause(cause).getMessage());
        return Optional.of(isAlert(message) ? describeAlert(message) : message);
      }
    }
    return Optional.empty();
  }

  /** Whether this is Netty's error for a connection that closed during the TLS handshake. */
  private static boolean isClosedDuringHandshake(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage()).contains("closed already");
  }

  /**
   * Finds this node's certificate error, which is nested inside the handshake failure; returns the
   * failure itself if there is none.
   */
  private static Throwable certificateCause(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return cause;
      }
    }
    return failure;
  }

  /**
   * Whether a message reports a TLS alert from the peer, in the wording of the TLS libraries (RFC
   * 8446 6.2).
   */
  private static boolean isAlert(String message) {
    return message.toLowerCase(Locale.ROOT).contains("alert");
  }

  private static String describeAlert(String message) {
    return message.toLowerCase(Locale.ROOT).contains("certificate")
        ? "it refuses this node's certificate: " + message
        : "it refuses this node, its log says why: " + message;
  }
}
