package dev.staffetta.node;

import dev.staffetta.model.Refusal;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A port (interface) whose implementation is bound once the node has joined its cluster. Until
 * then, callers are told to retry later. Thread-safe.
 *
 * @param <P> the port, whose every method returns a stage or another such port
 */
final class LateBoundPort<P> {
  private final AtomicReference<Optional<P>> there = new AtomicReference<>(Optional.empty());
  private final P port;

  LateBoundPort(Class<P> type) {
    port =
        type.cast(
            Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> ask(method, arguments)));
  }

  /** To be asked at any time. */
  P port() {
    return port;
  }

  /** From now on it answers. */
  void bind(P answering) {
    there.set(Optional.of(answering));
  }

  private Object ask(Method method, Object[] arguments) throws Throwable {
    boolean isQuestion = method.getDeclaringClass() != Object.class;
    Optional<P> answering = there.get();
    if (isQuestion && answering.isEmpty()) {
      if (method.getReturnType() != CompletionStage.class) {
        return new LateBoundPort<>(method.getReturnType()).port();
      }
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.UNAVAILABLE, "this node is not in its cluster yet, try again later"));
    }
    try {
      return method.invoke(isQuestion ? answering.get() : this, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }
}
