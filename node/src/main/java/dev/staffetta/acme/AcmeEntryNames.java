package dev.staffetta.acme;

import com.google.common.hash.Hashing;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** The names of the certificate store entries that ACME uses. */
final class AcmeEntryNames {
  /** The prefix of a certificate chain with its key, followed by the certificate's first name. */
  static final String CERTIFICATE = "certificate/";

  /** The prefix of an HTTP-01 challenge response, followed by its token. */
  static final String TOKEN = "acme/token/";

  /** The prefix of a TLS-ALPN-01 challenge certificate, followed by the name being validated. */
  static final String ALPN = "acme/alpn/";

  /** The prefix of an open order, followed by the certificate's first name. */
  static final String ORDER = "acme/order/";

  /** The prefix of a certificate's recent failures at the CA, followed by its first name. */
  static final String REFUSED = "acme/refused/";

  private AcmeEntryNames() {}

  /** The name of the entry with the key and URL of the cluster's account at a CA. */
  static String account(URI directory) {
    return "acme/account/"
        + Hashing.sha256().hashString(directory.toString(), StandardCharsets.UTF_8);
  }
}
