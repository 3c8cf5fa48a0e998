package dev.staffetta.jmap;

import java.util.concurrent.CompletionStage;

/** A method that clients call (RFC 8620 3.2). Stateless: one instance serves all requests. */
public interface JmapMethod {
  /** The method name, such as {@code Core/echo}. */
  String name();

  /**
   * The capability that a request must list in {@code using} to call this method (RFC 8620 3.3).
   */
  JmapCapability capability();

  /**
   * Executes a call. Runs on a stream dispatcher thread, so it must not block.
   *
   * @return a stage that fails with a {@link JmapMethodException}, or with a {@link
   *     dev.staffetta.model.Refusal}, which is converted to one
   */
  CompletionStage<JmapMethodResult> invoke(MethodArguments arguments, JmapCallContext context);
}
