package dev.staffetta.cli.server;

import com.google.common.net.InternetDomainName;
import dev.staffetta.config.DomainName;

/** Validates the domain and host names that an operator types, to catch typos. */
final class DomainInputValidator {
  private DomainInputValidator() {}

  static String domain(String typed) {
    return name(typed, "a domain such as example.com");
  }

  static String host(String typed) {
    return name(typed, "a fully qualified host name such as node1.example.com");
  }

  /** A name beside a machine's, or below it where that is a whole domain's. */
  static String sibling(String host, String label) {
    InternetDomainName name = InternetDomainName.from(host);
    boolean isDomain = name.isTopPrivateDomain() || !name.parent().hasParent();
    return label + "." + (isDomain ? name : name.parent());
  }

  private static String name(String typed, String wanted) {
    String name = DomainName.normalize(typed.strip().replaceFirst("\\.$", ""));
    if (!DomainName.isHost(name)) {
      throw new IllegalArgumentException("'" + typed + "' is not " + wanted);
    }
    return name;
  }
}
