package dev.staffetta.cluster;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.DowningProvider;
import org.apache.pekko.cluster.sbr.SplitBrainResolverProvider;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Pekko's split brain resolver, with the configured down-removal margin applied even when it is
 * zero. Pekko's own provider would then use the resolver's {@code stable-after}, and the smallest
 * non-zero margin costs two scheduler ticks in each of two places.
 *
 * <p>Pekko instantiates this class by its name in the configuration.
 */
public final class PromptDowning extends DowningProvider {
  private final ActorSystem system;
  private final DowningProvider resolver;

  /** As Pekko wants it. */
  public PromptDowning(ActorSystem system) {
    this.system = system;
    this.resolver = new SplitBrainResolverProvider(system);
  }

  @Override
  public FiniteDuration downRemovalMargin() {
    return Cluster.get(system).settings().DownRemovalMargin();
  }

  @Override
  public Option<Props> downingActorProps() {
    return resolver.downingActorProps();
  }
}
