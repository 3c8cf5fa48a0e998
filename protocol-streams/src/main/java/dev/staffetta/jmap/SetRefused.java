package dev.staffetta.jmap;

import java.util.List;

/**
 * Thrown when one object cannot be created, updated or destroyed (RFC 8620 5.3); the others may
 * still succeed.
 */
public final class SetRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient SetError error;

  /** For a reason that has a name of its own. */
  public SetRefused(SetError error) {
    super(error.description(), null, false, false);
    this.error = error;
  }

  /** Without more than a sentence. */
  public SetRefused(String type, String description) {
    this(new SetError(type, description));
  }

  /** Properties are missing, wrong, or not the client's to set. */
  public static SetRefused invalid(String description, String... properties) {
    return new SetRefused(SetError.invalidProperties(description, List.of(properties)));
  }

  /** There is no such object. */
  public static SetRefused notFound() {
    return new SetRefused(SetError.notFound());
  }

  /** Why. */
  public SetError error() {
    return error;
  }
}
