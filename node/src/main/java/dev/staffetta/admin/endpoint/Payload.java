package dev.staffetta.admin.endpoint;

import com.fasterxml.jackson.databind.JavaType;

/** The declared body of a request or a response. */
public sealed interface Payload {
  /** No body. */
  record None() implements Payload {}

  /** JSON of a type. */
  record Json(JavaType type) implements Payload {}

  /** Text. */
  record Text(String mediaType) implements Payload {}

  /** Bytes, which a client sends or reads as a stream. */
  record Bytes(String mediaType) implements Payload {}
}
