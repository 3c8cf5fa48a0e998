package dev.staffetta.smtp.client;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * Verifies that a certificate matches one of the expected names (RFC 6125 6, RFC 8461 4.2), using
 * only its subject alternative names.
 */
public final class CertificateNameVerifier {
  /** The GeneralName tag of a dNSName (RFC 5280 4.2.1.6). */
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;

  private CertificateNameVerifier() {}

  /** Throws unless the certificate matches one of the expected names. */
  public static void check(X509Certificate certificate, List<String> expected)
      throws CertificateException {
    List<String> presented = subjectAltNames(certificate);
    boolean isMatch =
        presented.stream().anyMatch(name -> expected.stream().anyMatch(w -> matches(name, w)));
    if (!isMatch) {
      throw new CertificateException(
          "the certificate is for " + presented + ", not for " + expected);
    }
  }

  private static List<String> subjectAltNames(X509Certificate certificate)
      throws CertificateException {
    List<String> names = new ArrayList<>();
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    if (alternatives != null) {
      for (List<?> alternative : alternatives) {
        Integer kind = (Integer) alternative.get(0);
        if (kind == DNS_NAME || kind == IP_ADDRESS) {
          names.add(String.valueOf(alternative.get(1)));
        }
      }
    }
    return names;
  }

  /**
   * Whether a name in a certificate matches an expected name. A wildcard on either side stands for
   * one label, the leftmost.
   */
  static boolean matches(String presented, String expected) {
    String certificateName = normalize(presented);
    String name = normalize(expected);
    return certificateName.equals(name)
        || (certificateName.startsWith("*.")
            && !name.startsWith("*.")
            && isOneLabelBelow(name, certificateName))
        || (name.startsWith("*.")
            && !certificateName.startsWith("*.")
            && isOneLabelBelow(certificateName, name));
  }

  private static boolean isOneLabelBelow(String name, String wildcard) {
    int dot = name.indexOf('.');
    // A wildcard directly below a top-level domain, such as *.com, is too broad to match.
    return dot > 0
        && name.substring(dot).equals(wildcard.substring(1))
        && wildcard.indexOf('.', 2) > 0;
  }

  private static String normalize(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }
}
