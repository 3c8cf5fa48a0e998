package dev.staffetta.listen;

import dev.staffetta.config.ClusterSettings;
import dev.staffetta.config.NodeSettings;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the node's current certificate for connections between nodes. It is read from the
 * configured files and reloaded when they change, or issued by the data directory's CA.
 *
 * <p>Thread-safe: the only mutable state is one reference.
 */
public final class PeerCertificateProvider {
  private static final Logger LOG = LoggerFactory.getLogger(PeerCertificateProvider.class);

  /** In the data directory: what nodes without certificates of their own know each other by. */
  public static final String SHARED_KEY = LocalCertificateAuthority.FILE;

  private record CertificateFiles(ClusterSettings.Tls files, FileChangeDetector changes) {}

  private final Optional<CertificateFiles> watched;
  private final CertificateExpiryWarner notice =
      new CertificateExpiryWarner(LOG, InstantSource.system(), "other nodes will refuse this node");
  private volatile PeerCertificate current;

  private PeerCertificateProvider(Optional<CertificateFiles> watched, PeerCertificate current) {
    this.watched = watched;
    this.current = current;
  }

  /** Those in configured files. */
  public static PeerCertificateProvider fromFiles(ClusterSettings.Tls files)
      throws InvalidCertificateException {
    CertificateFiles watched =
        new CertificateFiles(
            files, new FileChangeDetector(List.of(files.certificate(), files.key(), files.ca())));
    PeerCertificateProvider certificates =
        new PeerCertificateProvider(Optional.of(watched), read(files));
    LOG.info("TLS between nodes with the {} ({})", certificates.current, files.certificate());
    certificates.warnOfExpiry(watched);
    return certificates;
  }

  /**
   * By what the nodes of one data directory have in common.
   *
   * @param hosts under which other nodes reach this one
   */
  public static PeerCertificateProvider ofDirectory(NodeSettings node, Collection<String> hosts)
      throws InvalidCertificateException {
    return new PeerCertificateProvider(
        Optional.empty(),
        LocalCertificateAuthority.of(node.dataDirectory()).issue(node.name(), hosts));
  }

  private static PeerCertificate read(ClusterSettings.Tls files)
      throws InvalidCertificateException {
    return PeerCertificate.read(files.certificate(), files.key(), files.ca());
  }

  /** As new connections get it. */
  public PeerCertificate current() {
    return current;
  }

  /**
   * Reads the files again, changed or not. The old certificate stays if they are no good. Reads
   * files: not for a stream's thread.
   */
  public synchronized void reload() throws InvalidCertificateException {
    if (watched.isPresent()) {
      PeerCertificate fresh = read(watched.get().files());
      if (!fresh.equals(current)) {
        current = fresh;
        notice.reset();
        LOG.info(
            "TLS between nodes from now on with the {} ({})",
            fresh,
            watched.get().files().certificate());
      }
    }
  }

  /**
   * Reads the files again if they have changed, and warns of a certificate that ends. What is no
   * good is reported once, and the old certificate stays. Reads files: not for a stream's thread.
   */
  public synchronized void reloadIfChanged() {
    if (watched.isEmpty()) {
      return;
    }
    if (watched.get().changes().pollChanged()) {
      try {
        reload();
      } catch (InvalidCertificateException e) {
        LOG.warn(
            "the changed certificate is invalid, TLS between nodes keeps using the {}: {}",
            current,
            e.getMessage());
      }
    }
    warnOfExpiry(watched.get());
  }

  private void warnOfExpiry(CertificateFiles here) {
    notice.warnIfDue(here.files().certificate(), current.firstToExpire());
  }
}
