package dev.staffetta.listen;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;

/**
 * The CA shared by the nodes of one data directory when no certificates are configured. It is the
 * file {@code cluster-key}: a key and its certificate, readable only by its owner. Anyone who can
 * read it counts as a node; each node uses it at startup to issue its own certificate, which it
 * keeps in memory.
 */
final class LocalCertificateAuthority {
  /** The name of the CA's file in the data directory. */
  static final String FILE = "cluster-key";

  /**
   * No expiry: anyone who can read the file can issue certificates at any time, so expiry would
   * protect nothing, and a wrong clock would partition the nodes. The last second that a
   * certificate can name means that it never expires (RFC 5280 4.1.2.5).
   */
  private static final GeneratedCertificate.Validity UNLIMITED_VALIDITY =
      new GeneratedCertificate.Validity(
          Instant.parse("2000-01-01T00:00:00Z"), Instant.parse("9999-12-31T23:59:59Z"));

  private final ServerCertificate caCertificate;

  private LocalCertificateAuthority(ServerCertificate caCertificate) {
    this.caCertificate = caCertificate;
  }

  /**
   * Loads a data directory's CA, creating it if it is missing. If several nodes race, one creates
   * it.
   */
  static LocalCertificateAuthority of(Path dataDirectory) throws InvalidCertificateException {
    Path file = dataDirectory.resolve(FILE);
    try {
      if (!Files.exists(file)) {
        GeneratedCertificate generated =
            GeneratedCertificate.ofAuthority("nodes of one data directory", UNLIMITED_VALIDITY);
        OwnerOnlyFile.createIfMissing(file, generated.keyPem() + generated.certificatePem());
      }
    } catch (IOException e) {
      throw new InvalidCertificateException("cannot write " + file + ": " + e.getMessage(), e);
    }
    try {
      return new LocalCertificateAuthority(ServerCertificate.read(file, file));
    } catch (InvalidCertificateException e) {
      throw new InvalidCertificateException(
          e.getMessage()
              + "; the nodes authenticate each other with it: copy it from a backup, or stop"
              + " all of them, remove the file and start them again",
          e);
    }
  }

  /** Issues a certificate for a node that is reached under these names and addresses. */
  PeerCertificate issue(String node, Collection<String> hosts) throws InvalidCertificateException {
    return new PeerCertificate(
        GeneratedCertificate.ofNode(node, hosts, UNLIMITED_VALIDITY, caCertificate)
            .toServerCertificate(),
        caCertificate.chain());
  }
}
