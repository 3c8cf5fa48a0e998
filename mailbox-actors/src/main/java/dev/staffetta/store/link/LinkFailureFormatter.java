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

  /** Of any failure of a connection. */
  static String describe(Throwable failure) {
    return ofTls(failure)
        .orElseGet(
            () -> {
              if (failure instanceof ClosedChannelException || isEndOfTls(failure)) {
                return "it closed the connection";
              }
              return failure.getMessage() == null
                  ? failure.getClass().getSimpleName()
                  : failure.getMessage();
            });
  }

  /** If it is TLS that fails. */
  static Optional<String> ofTls(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof NotSslRecordException) {
        return Optional.of(
            "it does not use TLS, like earlier versions and nodes with cluster.allow-plaintext");
      }
      if (each instanceof SSLException && !isEndOfTls(each)) {
        String said = String.valueOf(verdict(each).getMessage());
        return Optional.of(isAlert(said) ? alert(said) : said);
      }
    }
    return Optional.empty();
  }

  /** As Netty says it of a connection that ends amid the handshake. */
  private static boolean isEndOfTls(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage()).contains("closed already");
  }

  /** What this node found wrong with a certificate lies below what became of the handshake. */
  private static Throwable verdict(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateException) {
        return each;
      }
    }
    return failure;
  }

  /** Whether it is the other side's word, as the libraries write it (RFC 8446 6.2). */
  private static boolean isAlert(String said) {
    return said.toLowerCase(Locale.ROOT).contains("alert");
  }

  private static String alert(String said) {
    return said.toLowerCase(Locale.ROOT).contains("certificate")
        ? "it refuses this node's certificate: " + said
        : "it refuses this node, its log says why: " + said;
  }
}
