package dev.staffetta.spf;

/** The result of evaluating a mechanism against a client. */
sealed interface MechanismMatch {
  /** It is, or it is not. */
  record Known(boolean isMatch) implements MechanismMatch {}

  /** That cannot be said, and so the whole check ends. */
  record Failed(SpfDomainResult outcome) implements MechanismMatch {}

  static MechanismMatch of(boolean isMatch) {
    return new Known(isMatch);
  }

  static MechanismMatch failed(SpfResult result, String reason) {
    return new Failed(SpfDomainResult.of(result, reason));
  }
}
