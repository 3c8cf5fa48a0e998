package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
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
   * Starts enrolment by generating a secret for the user's device. Nothing changes until it is
   * confirmed; enrolling again invalidates the previous secret. Refused with {@link
   * dev.staffetta.model.Refusal.Code#ALREADYEXISTS} if two-factor authentication is already
   * enabled.
   */
  CompletionStage<Enrolment> enrol(AccountId account);

  /**
   * Enables two-factor authentication, given the first code that the device shows. Ends all
   * sessions that logged in by the password alone, including browser sessions, and all push
   * subscriptions.
   *
   * @param keptSession the {@link Authority#credential} of the requesting browser, which stays
   *     logged in
   * @return recovery codes, each valid for one login without the device; they cannot be retrieved
   *     again
   */
  CompletionStage<List<String>> confirm(
      AccountId account, String code, Optional<String> keptSession);

  /** Enables two-factor authentication and logs out every browser. */
  default CompletionStage<List<String>> confirm(AccountId account, String code) {
    return confirm(account, code, Optional.empty());
  }

  /**
   * Disables two-factor authentication and deletes the secret. The caller must have verified the
   * requester's identity.
   */
  CompletionStage<Void> disable(AccountId account);

  /**
   * The data with which the user sets up their authenticator.
   *
   * @param secret in Base32, for manual entry
   * @param uri an {@code otpauth:} URI, to be shown as a QR code
   */
  record Enrolment(String secret, URI uri) {
    /** Omits the secret, since the text may be logged. */
    @Override
    public String toString() {
      return "Enrolment";
    }
  }
}
