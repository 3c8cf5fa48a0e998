package dev.staffetta.jmap;

import java.util.List;

/**
 * Thrown when one object cannot be created, updated or destroyed (RFC 8620 5.3); the others may
 * still succeed.
 */
public final class SetErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient SetError error;

  /** For a reason that has a name of its own. */
  public SetErrorException(SetError error) {
    super(error.description(), null, false, false);
    this.error = error;
  }

  /** Without more than a sentence. */
  public SetErrorException(String type, String description) {
    this(new SetError(type, description));
  }

  /** Properties are missing, wrong, or not the client's to set. */
  public static SetErrorException invalid(String description, String... properties) {
    return new SetErrorException(SetError.invalidProperties(description, List.of(properties)));
  }

  /** There is no such object. */
  public static SetErrorException notFound() {
    return new SetErrorException(SetError.notFound());
  }

  /** Why. */
  public SetError error() {
    return error;
  }
}
