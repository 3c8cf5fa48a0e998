package dev.staffetta.admin.endpoint;

import com.fasterxml.jackson.databind.JavaType;

/** The declared body of a request or a response. */
public sealed interface Payload {
  /** No body. */
  record None() implements Payload {}

  /** JSON of a type. As a request body it is limited to {@code admin.max-request-size}. */
  record Json(JavaType type) implements Payload {}

  /** Text. As a request body it is limited to {@code admin.max-request-size}. */
  record Text(String mediaType) implements Payload {}

  /** A stream of any length. */
  record Bytes(String mediaType) implements Payload {}
}
