package dev.staffetta.incoming.learning;

import dev.staffetta.journal.ReplicaStates;
import dev.staffetta.journal.ReplicaStates.Numbered;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/** Reads what a {@link ReaderMemory} on another node has persisted from this node's replica. */
final class ReplicaLessons implements BusyModels.Replicas {
  private final ReplicaStates<Lessons> states;

  ReplicaLessons(ClassicActorSystemProvider system) {
    this.states =
        new ReplicaStates<>(
            system,
            Lessons.class,
            (lessons, event) -> ((ReaderMemoryChange) event).applyTo(lessons));
  }

  @Override
  public boolean has(String memory) {
    return states.follows(ReaderMemory.persistenceId(memory));
  }

  @Override
  public CompletionStage<Numbered<Lessons>> since(String memory, Numbered<Lessons> earlier) {
    return states.since(ReaderMemory.persistenceId(memory), earlier);
  }
}
