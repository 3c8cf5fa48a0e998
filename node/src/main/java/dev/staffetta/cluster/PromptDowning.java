package dev.staffetta.cluster;

import java.time.Duration;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.DowningProvider;
import org.apache.pekko.cluster.sbr.SplitBrainResolver;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Pekko's split brain resolver, with {@link KeepConnectedMajority} as its strategy, and the
 * configured down-removal margin applied even when it is zero. Pekko's own provider would then use
 * the resolver's {@code stable-after}, and the smallest non-zero margin costs two scheduler ticks
 * in each of two places.
 *
 * <p>Pekko instantiates this class by its name in the configuration.
 */
public final class PromptDowning extends DowningProvider {
  private final ActorSystem system;

  /** Called by Pekko. */
  public PromptDowning(ActorSystem system) {
    this.system = system;
  }

  @Override
  public FiniteDuration downRemovalMargin() {
    return Cluster.get(system).settings().DownRemovalMargin();
  }

  @Override
  public Option<Props> downingActorProps() {
    Cluster cluster = Cluster.get(system);
    Duration stableAfter =
        system.settings().config().getDuration("pekko.cluster.split-brain-resolver.stable-after");
    return Option.apply(
        SplitBrainResolver.props(
            FiniteDuration.fromNanos(stableAfter.toNanos()),
            new KeepConnectedMajority(cluster.selfDataCenter(), cluster.selfUniqueAddress())));
  }
}
