package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** A method that is implemented by one function and makes no implicit calls. */
public record FunctionMethod(
    String name,
    JmapCapability capability,
    BiFunction<MethodArguments, JmapCallContext, CompletionStage<ObjectNode>> answer)
    implements JmapMethod {
  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    return answer.apply(arguments, context).thenApply(JmapMethodResult::of);
  }
}
