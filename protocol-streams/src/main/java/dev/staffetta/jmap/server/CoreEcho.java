package dev.staffetta.jmap.server;

import dev.staffetta.jmap.CoreCapability;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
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
