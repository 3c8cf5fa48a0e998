package dev.staffetta.setup;

import com.typesafe.config.ConfigUtil;

/**
 * The ACME CA from which certificates are ordered.
 *
 * @param directory by which it is found (RFC 8555 7.1.1)
 * @param contact address that it may write to; may be empty
 */
public record AcmeProviderChoice(String directory, String contact) {
  /** The one that asks for nothing but an address. */
  public static AcmeProviderChoice letsEncrypt(String contact) {
    if (!contact.matches("[^@\\s]+@[^@\\s]+\\.[^@\\s]+")) {
      throw new IllegalArgumentException(
          "'" + contact + "' is not a contact address such as admin@example.com");
    }
    return new AcmeProviderChoice("https://acme-v02.api.letsencrypt.org/directory", contact);
  }

  /** As {@code tls.acme} has it. */
  public String text() {
    return "{ directory = %s, contact = %s }"
        .formatted(ConfigUtil.quoteString(directory), ConfigUtil.quoteString(contact));
  }
}
