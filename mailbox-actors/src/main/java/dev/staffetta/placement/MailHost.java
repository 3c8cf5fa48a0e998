package dev.staffetta.placement;

import java.util.List;

/**
 * A node as seen from outside the cluster: the data that its DNS records must contain.
 *
 * @param name in its greetings
 * @param addresses that others reach it under; none: it does not know them
 * @param keyDigest SHA-256 of the public key in its certificate, in hexadecimal; empty: it will
 *     have another one soon
 */
public record MailHost(String name, List<String> addresses, String keyDigest) {
  public MailHost {
    addresses = List.copyOf(addresses);
  }
}
