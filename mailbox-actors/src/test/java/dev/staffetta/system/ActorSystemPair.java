package dev.staffetta.system;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Two actor systems connected by Artery, with the production settings and serializers. */
public final class ActorSystemPair implements AutoCloseable {
  private final ActorSystem<Void> here = start("");
  private final ActorSystem<Void> there;

  /** Starts two systems with the same settings. */
  public ActorSystemPair() {
    this("");
  }

  /**
   * Starts two systems with different settings.
   *
   * @param settings overrides for the second system
   */
  public ActorSystemPair(String settings) {
    this.there = start(settings);
  }

  private static ActorSystem<Void> start(String settings) {
    return ActorSystem.create(
        Behaviors.empty(),
        "staffetta",
        ConfigFactory.parseString(settings)
            .withFallback(
                ConfigFactory.parseString(
                    """
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                    pekko.cluster.jmx.enabled = off
                    pekko.loglevel = WARNING
                    pekko.coordinated-shutdown.exit-jvm = off
                    pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    """))
            .withFallback(ConfigFactory.load()));
  }

  public ActorSystem<Void> here() {
    return here;
  }

  public ActorSystem<Void> there() {
    return there;
  }

  /** A remote reference from the first system to an actor of the second. */
  public <T> ActorRef<T> fromHere(ActorRef<T> actorThere) {
    return seen(here, there, actorThere);
  }

  /** A remote reference from the second system to an actor of the first. */
  public <T> ActorRef<T> fromThere(ActorRef<T> actorHere) {
    return seen(there, here, actorHere);
  }

  private static <T> ActorRef<T> seen(ActorSystem<?> by, ActorSystem<?> of, ActorRef<T> actor) {
    return ActorRefResolver.get(by)
        .resolveActorRef(ActorRefResolver.get(of).toSerializationFormat(actor));
  }

  @Override
  public void close() {
    for (ActorSystem<Void> system : java.util.List.of(here, there)) {
      system.terminate();
      try {
        system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
      } catch (Exception e) {
        throw new AssertionError("an actor system did not stop", e);
      }
    }
  }
}
