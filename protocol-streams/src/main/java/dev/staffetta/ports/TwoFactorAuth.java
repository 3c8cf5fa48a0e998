package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Two-factor authentication for browser logins (TOTP, RFC 6238). Mail clients cannot prompt for a
 * code, so on an account that has it enabled they can log in only with {@link AppPasswords}.
 */
public interface TwoFactorAuth {
  CompletionStage<Boolean> isEnabled(AccountId account);

  /**
   * Begins: makes a secret for the owner's device. Nothing changes for him until he has confirmed
   * it; begun anew, the secret before is worth nothing. Refused with {@link
   * dev.staffetta.model.Refusal.Code#ALREADYEXISTS} where it is on.
   */
  CompletionStage<Enrolment> enrol(AccountId account);

  /**
   * Turns it on, with the first code that the device shows. Ends all sessions that came by the
   * password alone, in browsers too, and all push subscriptions.
   *
   * @param keptSession the {@link Accounts.AuthenticatedSession#credential} of the browser that
   *     asks, which stays logged in
   * @return recovery codes, each good for one login without the device; nobody can tell them again
   */
  CompletionStage<List<String>> confirm(
      AccountId account, String code, Optional<String> keptSession);

  /** The same, and no browser stays logged in. */
  default CompletionStage<List<String>> confirm(AccountId account, String code) {
    return confirm(account, code, Optional.empty());
  }

  /** Turns it off, and forgets the secret. Whoever asks for it has made sure who he is. */
  CompletionStage<Void> disable(AccountId account);

  /**
   * What the owner's device has to know.
   *
   * @param secret in Base32, to be typed
   * @param uri {@code otpauth:}, to be shown as a QR code
   */
  record Enrolment(String secret, URI uri) {
    /** Without the secret: this may end in a log. */
    @Override
    public String toString() {
      return "Enrolment";
    }
  }
}
