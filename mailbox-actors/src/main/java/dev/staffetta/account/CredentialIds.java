package dev.staffetta.account;

import dev.staffetta.ports.Accounts.Admission;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/**
 * The values of {@link Admission#credential}. They are stored with push subscriptions. They are
 * made of digests, so a new app password under an old name is another credential.
 */
final class CredentialIds {
  private CredentialIds() {}

  static String ofAppPassword(String digest) {
    return "app " + digest;
  }

  static String ofBrowserSession(String digest) {
    return "session " + digest;
  }

  /** All that are valid. */
  static Set<String> of(Logins logins, Instant now) {
    Set<String> ids = new HashSet<>(Set.of(Admission.OWN_PASSWORD));
    logins.appPasswords().forEach(kept -> ids.add(ofAppPassword(kept.digest())));
    logins.pages().stream()
        .filter(page -> page.until().isAfter(now))
        .forEach(page -> ids.add(ofBrowserSession(page.token())));
    return ids;
  }
}
