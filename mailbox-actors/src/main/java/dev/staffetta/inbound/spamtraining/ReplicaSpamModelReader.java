package dev.staffetta.inbound.spamtraining;

import dev.staffetta.journal.ReplicaStateReader;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * Reads what a {@link SpamTrainingEntity} on another node has persisted from this node's replica.
 */
final class ReplicaSpamModelReader implements RemoteSpamModelCache.ModelSource {
  private final ReplicaStateReader<SpamTrainingState> stateReader;

  ReplicaSpamModelReader(ClassicActorSystemProvider system) {
    this.stateReader =
        new ReplicaStateReader<>(
            system,
            SpamTrainingState.class,
            (state, event) -> ((SpamTrainingChange) event).applyTo(state));
  }

  @Override
  public boolean has(String modelId) {
    return stateReader.follows(SpamTrainingEntity.persistenceId(modelId));
  }

  @Override
  public CompletionStage<VersionedState<SpamTrainingState>> since(
      String modelId, VersionedState<SpamTrainingState> earlier) {
    return stateReader.since(SpamTrainingEntity.persistenceId(modelId), earlier);
  }
}
