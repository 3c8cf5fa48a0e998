package dev.staffetta.account;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.account.password.Totp;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The TOTP device enrolled for an account's two-factor authentication, as the account stores it.
 *
 * @param secret shared with the device, in Base32 as it was shown
 * @param isOn whether its owner has confirmed that the device has it; before, it asks for nothing
 * @param lastStep whose code was used last, see {@link Totp#step}
 * @param recovery digests of the codes that do without the device, each once
 */
@JsonTypeName("SecondFactor")
record TotpEnrollment(String secret, boolean isOn, long lastStep, List<String> recovery) {
  TotpEnrollment {
    recovery = List.copyOf(recovery);
  }

  /** Not confirmed yet. */
  static TotpEnrollment enrolled(String secret) {
    return new TotpEnrollment(secret, false, 0, List.of());
  }

  /** After its owner has shown a code; empty: it is wrong, or was used before. */
  Optional<TotpEnrollment> used(String code, Instant now) {
    long step = Totp.step(Totp.bytes(secret), code, now, lastStep).orElse(0);
    if (step > 0) {
      return Optional.of(new TotpEnrollment(secret, isOn, step, recovery));
    }
    String digest = RandomSecret.digestOfLetters(code);
    if (!recovery.contains(digest)) {
      return Optional.empty();
    }
    List<String> left = recovery.stream().filter(other -> !other.equals(digest)).toList();
    return Optional.of(new TotpEnrollment(secret, isOn, lastStep, left));
  }

  /** On from now. */
  TotpEnrollment confirmed(List<String> codes) {
    return new TotpEnrollment(secret, true, lastStep, codes);
  }
}
