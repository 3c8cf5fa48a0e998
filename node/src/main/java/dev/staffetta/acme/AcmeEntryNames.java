package dev.staffetta.acme;

import com.google.common.hash.Hashing;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** The names of the certificate store entries that ACME uses. */
final class AcmeEntryNames {
  /** A certificate with its issuers and its key follows, by its first name. */
  static final String CERTIFICATE = "certificate/";

  /** The answer to a challenge over HTTP follows, by its token. */
  static final String TOKEN = "acme/token/";

  /** The certificate that answers a challenge over TLS follows, by the name that it is for. */
  static final String ALPN = "acme/alpn/";

  /** An order that is open, by the first name of the certificate. */
  static final String ORDER = "acme/order/";

  /** When the authority refused a certificate of late, by its first name. */
  static final String REFUSED = "acme/refused/";

  private AcmeEntryNames() {}

  /** The key of the cluster's account at an authority, and where the account is. */
  static String account(URI directory) {
    return "acme/account/"
        + Hashing.sha256().hashString(directory.toString(), StandardCharsets.UTF_8);
  }
}
