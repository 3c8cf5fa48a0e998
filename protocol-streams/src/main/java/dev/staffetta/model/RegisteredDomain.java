package dev.staffetta.model;

import com.google.common.net.InternetDomainName;

/** The part of a domain name that somebody has registered: {@code example.co.uk}. */
public final class RegisteredDomain {
  private RegisteredDomain() {}

  /** By the public suffix list; the last two labels where that does not know the name. */
  public static String of(String name) {
    if (InternetDomainName.isValid(name)) {
      InternetDomainName parsed = InternetDomainName.from(name);
      if (parsed.isUnderRegistrySuffix()) {
        return parsed.topDomainUnderRegistrySuffix().toString();
      }
    }
    return name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1);
  }
}
