package dev.staffetta.model;

import java.util.Optional;

/**
 * The suspension of an account or a domain: no login and no sending.
 *
 * @param defersMail whether inbound mail is deferred at RCPT; otherwise it is delivered
 * @param isByOperator whether the cluster's operator imposed it, so that a domain's administrator
 *     can neither change nor lift it
 */
public record Suspension(boolean defersMail, boolean isByOperator) {

  /** The effect of two suspensions together, such as an account's and its domain's. */
  public static Optional<Suspension> stricter(
      Optional<Suspension> one, Optional<Suspension> other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.or(() -> other);
    }
    return Optional.of(
        new Suspension(
            one.get().defersMail || other.get().defersMail,
            one.get().isByOperator || other.get().isByOperator));
  }

  /** The handling of inbound mail as operators write it: {@code defer} or {@code keep}. */
  public String inbound() {
    return defersMail ? "defer" : "keep";
  }

  /**
   * Parses the text of {@link #inbound} as a suspension by the operator; empty for any other text.
   */
  public static Optional<Suspension> parse(String inbound) {
    return inbound.equals("defer") || inbound.equals("keep")
        ? Optional.of(new Suspension(inbound.equals("defer"), true))
        : Optional.empty();
  }
}
