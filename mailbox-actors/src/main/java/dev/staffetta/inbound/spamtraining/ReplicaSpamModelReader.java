package dev.staffetta.inbound.spamtraining;

import dev.staffetta.journal.ReplicaStateReader;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * Reads what a {@link SpamTrainingEntity} on another node has persisted from this node's replica.
 */
final class ReplicaSpamModelReader implements RemoteSpamModelCache.ModelSource {
  private final ReplicaStateReader<SpamTrainingState> states;

  ReplicaSpamModelReader(ClassicActorSystemProvider system) {
    this.states =
        new ReplicaStateReader<>(
            system,
            SpamTrainingState.class,
            (lessons, event) -> ((SpamTrainingChange) event).applyTo(lessons));
  }

  @Override
  public boolean has(String memory) {
    return states.follows(SpamTrainingEntity.persistenceId(memory));
  }

  @Override
  public CompletionStage<VersionedState<SpamTrainingState>> since(
      String memory, VersionedState<SpamTrainingState> earlier) {
    return states.since(SpamTrainingEntity.persistenceId(memory), earlier);
  }
}
