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
  private final AtomicReference<Optional<P>> implementation =
      new AtomicReference<>(Optional.empty());
  private final P port;

  LateBoundPort(Class<P> type) {
    port =
        type.cast(
            Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> dispatch(method, arguments)));
  }

  /** A proxy for the port, which can be called at any time. */
  P port() {
    return port;
  }

  /** Binds the implementation, which serves all calls from now on. */
  void bind(P target) {
    implementation.set(Optional.of(target));
  }

  private Object dispatch(Method method, Object[] arguments) throws Throwable {
    boolean isPortMethod = method.getDeclaringClass() != Object.class;
    Optional<P> target = implementation.get();
    if (isPortMethod && target.isEmpty()) {
      if (method.getReturnType() != CompletionStage.class) {
        return new LateBoundPort<>(method.getReturnType()).port();
      }
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.UNAVAILABLE, "this node is not in its cluster yet, try again later"));
    }
    try {
      return method.invoke(isPortMethod ? target.get() : this, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }
}
