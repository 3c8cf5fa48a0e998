package dev.staffetta.admin.access;

import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.ports.Authorities.Status;
import java.util.Optional;

/**
 * What has become of an administrator's stored authority.
 *
 * @param caller what it administers now, or will when its suspension is lifted; empty if it has
 *     ended
 */
record Standing(Status status, Optional<Caller> caller) {
  static final Standing ENDED = new Standing(Status.ENDED, Optional.empty());

  /** The caller, if it may act now. */
  Optional<Caller> active() {
    return caller.filter(any -> status == Status.VALID);
  }

  /** The same status for another caller, such as a token that this one has issued. */
  Standing passedTo(Optional<Caller> other) {
    return status == Status.ENDED || other.isEmpty() ? ENDED : new Standing(status, other);
  }
}
