package dev.staffetta.jmap;

import java.util.List;

/**
 * Thrown when one object cannot be created, updated or destroyed (RFC 8620 5.3); the others may
 * still succeed.
 */
public final class SetErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient SetError error;

  public SetErrorException(SetError error) {
    super(error.description(), null, false, false);
    this.error = error;
  }

  /** Creates an error without details. */
  public SetErrorException(String type, String description) {
    this(new SetError(type, description));
  }

  /** The error for properties that are missing, invalid or not settable by the client. */
  public static SetErrorException invalid(String description, String... properties) {
    return new SetErrorException(SetError.invalidProperties(description, List.of(properties)));
  }

  /** The error for an unknown id. */
  public static SetErrorException notFound() {
    return new SetErrorException(SetError.notFound());
  }

  public SetError error() {
    return error;
  }
}
