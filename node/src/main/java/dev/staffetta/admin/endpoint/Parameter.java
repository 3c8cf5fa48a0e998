package dev.staffetta.admin.endpoint;

/**
 * A query parameter of an {@link Operation}. The audit log records its value, so it must not carry
 * a secret.
 */
public record Parameter(String name, Kind kind, boolean isRequired, String description) {
  /** The type of a value. */
  public enum Kind {
    TEXT,
    NUMBER,
    FLAG
  }

  /** An optional string. */
  public static Parameter text(String name, String description) {
    return new Parameter(name, Kind.TEXT, false, description);
  }

  /** An optional whole number. */
  public static Parameter number(String name, String description) {
    return new Parameter(name, Kind.NUMBER, false, description);
  }

  /** An optional boolean, false by default. */
  public static Parameter flag(String name, String description) {
    return new Parameter(name, Kind.FLAG, false, description);
  }

  /** A copy of this parameter that a request must include. */
  public Parameter required() {
    return new Parameter(name, kind, true, description);
  }
}
