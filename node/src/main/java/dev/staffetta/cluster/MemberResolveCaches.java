package dev.staffetta.cluster;

import com.google.common.collect.MapMaker;
import java.lang.reflect.Field;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.serialization.ActorRefResolveCache;
import org.apache.pekko.remote.serialization.ActorRefResolveThreadLocalCache;

/**
 * Pekko's caches of resolved actor references, one for each thread, kept by the member system
 * instead of by the threads. A member system runs on its node's threads, which outlive it. In a
 * plain thread-local variable, its caches would keep it in the heap for ever. Thread-safe.
 */
final class MemberResolveCaches extends ThreadLocal<ActorRefResolveCache> {
  private final Map<Thread, ActorRefResolveCache> cachesByThread =
      new MapMaker().weakKeys().makeMap();
  private final RemoteActorRefProvider provider;

  private MemberResolveCaches(RemoteActorRefProvider provider) {
    this.provider = provider;
  }

  /** Replaces Pekko's thread-local cache by reflection, since there is no setting for it. */
  static void install(ActorSystem<?> member) {
    ActorRefResolveThreadLocalCache extension = ActorRefResolveThreadLocalCache.get(member);
    try {
      Field current = ActorRefResolveThreadLocalCache.class.getDeclaredField("current");
      current.setAccessible(true);
      current.set(
          extension,
          new MemberResolveCaches((RemoteActorRefProvider) extension.system().provider()));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Pekko keeps its resolve caches elsewhere", e);
    }
  }

  @Override
  public ActorRefResolveCache get() {
    return cachesByThread.computeIfAbsent(
        Thread.currentThread(), thread -> new ActorRefResolveCache(provider));
  }
}
