package dev.staffetta.listen;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** The certificate that a node presents to other nodes, and the CAs that it trusts. */
public final class PeerCertificate {
  private static final char[] NO_PASSWORD = new char[0];

  private final ServerCertificate own;
  private final List<X509Certificate> authorities;

  /**
   * As it is.
   *
   * @param authorities whose word counts
   */
  PeerCertificate(ServerCertificate own, List<X509Certificate> authorities) {
    this.own = own;
    this.authorities = List.copyOf(authorities);
  }

  /**
   * Reads it.
   *
   * @param certificate file with the node's certificate, then those of its issuers
   * @param key file with its private key
   * @param ca file with the certificates of those whose word counts
   */
  static PeerCertificate read(Path certificate, Path key, Path ca)
      throws InvalidCertificateException {
    return new PeerCertificate(
        ServerCertificate.read(certificate, key), ServerCertificate.certificates(ca));
  }

  /** The private key. */
  public PrivateKey key() {
    return own.key();
  }

  /** The node's own certificate first, then its issuers'. */
  public List<X509Certificate> chain() {
    return own.chain();
  }

  /** Of the chain, the one that ends first. */
  public X509Certificate firstToExpire() {
    return own.firstToExpire();
  }

  /** Believes whom one of the authorities has given a certificate. */
  public X509ExtendedTrustManager trust() throws InvalidCertificateException {
    try {
      KeyStore issuers = KeyStore.getInstance("PKCS12");
      issuers.load(null, NO_PASSWORD);
      for (X509Certificate issuer : authorities) {
        issuers.setCertificateEntry("ca" + issuers.size(), issuer);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(issuers);
      return Arrays.stream(factory.getTrustManagers())
          .filter(X509ExtendedTrustManager.class::isInstance)
          .map(X509ExtendedTrustManager.class::cast)
          .findFirst()
          .orElseThrow(() -> new GeneralSecurityException("no PKIX in this Java"));
    } catch (GeneralSecurityException | IOException e) {
      throw cannot(e);
    }
  }

  /**
   * TLS for both sides of a connection between nodes.
   *
   * @param trust who is believed
   */
  public SSLContext context(X509TrustManager trust) throws InvalidCertificateException {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(own.keys().getKeyManagers(), new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw cannot(e);
    }
  }

  private InvalidCertificateException cannot(Exception e) {
    return new InvalidCertificateException(
        "no TLS between nodes with the " + own + ": " + e.getMessage(), e);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PeerCertificate that
        && own.equals(that.own)
        && authorities.equals(that.authorities);
  }

  @Override
  public int hashCode() {
    return own.hashCode();
  }

  /** Without the key: whose it is, by whom, and until when. */
  @Override
  public String toString() {
    return own.toString();
  }
}
