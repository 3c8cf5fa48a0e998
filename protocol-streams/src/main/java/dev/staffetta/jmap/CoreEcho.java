package dev.staffetta.jmap;

import java.util.concurrent.CompletionStage;

/**
 * {@code Core/echo}: returns its arguments, so that a client can test its connection (RFC 8620 4).
 */
final class CoreEcho implements JmapMethod {
  @Override
  public String name() {
    return "Core/echo";
  }

  @Override
  public JmapCapability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    return JmapMethodResult.completed(arguments.json());
  }
}
