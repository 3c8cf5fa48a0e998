package dev.staffetta.jmap;

import java.util.concurrent.CompletionStage;

/** A method that clients call (RFC 8620 3.2). Stateless: one instance serves all requests. */
public interface JmapMethod {
  /** Its name, such as {@code Core/echo}. */
  String name();

  /** What a request must say that it uses (RFC 8620 3.3). */
  JmapCapability capability();

  /**
   * Answers a call. Called on a thread of streams: must not block.
   *
   * @return fails with a {@link JmapMethodException}; a {@link dev.staffetta.model.Refusal} becomes
   *     one
   */
  CompletionStage<JmapMethodResult> invoke(MethodArguments arguments, JmapCallContext context);
}
