package dev.staffetta.migrate.source;

import com.google.common.net.HostAndPort;
import dev.staffetta.listen.PemTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The IMAP or POP3 port of the old server. With TLS, its certificate and name are verified. */
public record RemoteServer(
    String host, int port, Tls tls, SSLContext trust, Dialer dialer, ImportLimits limits) {
  /** A server that a command connects to. */
  public RemoteServer(String host, int port, Tls tls, SSLContext trust) {
    this(host, port, tls, trust, Dialer.DIRECT, ImportLimits.ofCommand());
  }

  /** How the connection is encrypted. */
  public enum Tls {
    IMPLICIT,
    STARTTLS,
    NONE;

    /** The name as it is spelled on the command line. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Trusts the certificates of a PEM file, or without one the CAs of the JDK. */
  public static SSLContext trust(Optional<Path> caFile) throws IOException {
    return trustPem(
        caFile.isEmpty() ? Optional.empty() : Optional.of(Files.readAllBytes(caFile.get())));
  }

  public static SSLContext trustPem(Optional<byte[]> pem) throws IOException {
    try {
      if (pem.isEmpty()) {
        return SSLContext.getDefault();
      }
      return PemTrust.context(pem.get());
    } catch (GeneralSecurityException e) {
      throw new IOException("Java's default trust store cannot be read", e);
    }
  }

  @Override
  public String toString() {
    return HostAndPort.fromParts(host, port).toString();
  }
}
