package dev.staffetta.nemesis.model;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Something that gave access to an account, and that its finder remembers for ever. */
final class Secret {
  /** The events that end secrets, each more thorough than the one before. */
  enum Ending {
    OWN_PASSWORD_CHANGE,
    /** An administrator has set the password, perhaps for another person. */
    HANDOVER,
    /** The account was secured, offboarded or purged. */
    SECURING
  }

  final String kind;
  final Ending endsAt;
  final BooleanSupplier opens;

  /** Whether the password alone was enough to get it. */
  final boolean isWeak;

  /** What has ended it; confined to the thread of its history. */
  Optional<String> endedBy = Optional.empty();

  Secret(String kind, Ending endsAt, boolean isWeak, BooleanSupplier opens) {
    this.kind = kind;
    this.endsAt = endsAt;
    this.isWeak = isWeak;
    this.opens = opens;
  }

  void end(Object cause) {
    endedBy = endedBy.or(() -> Optional.of(cause.toString()));
  }
}
