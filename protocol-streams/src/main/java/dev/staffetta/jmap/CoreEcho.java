package dev.staffetta.jmap;

import java.util.concurrent.CompletionStage;

/**
 * {@code Core/echo}: returns its arguments, so that a client can test its connection (RFC 8620 4).
 */
final class CoreEcho implements Method {
  @Override
  public String name() {
    return "Core/echo";
  }

  @Override
  public Capability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    return Answer.now(arguments.json());
  }
}
