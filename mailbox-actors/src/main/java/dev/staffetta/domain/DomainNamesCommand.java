package dev.staffetta.domain;

import dev.staffetta.domain.DomainNamesChange.Added;
import dev.staffetta.domain.DomainNamesChange.Names;
import dev.staffetta.domain.DomainNamesChange.Removed;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import dev.staffetta.sharding.StateQuestion;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.sharding.TextParcel;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for the list of all domains. */
public sealed interface DomainNamesCommand extends EntityMessage {
  /** A command that may change the list; answered with whether it did. */
  sealed interface Change
      extends DomainNamesCommand, DecidedCommand<Names, DomainNamesChange, Done, Boolean> {}

  /** Lists a domain. */
  record Add(String name, ActorRef<Answer<Boolean>> replyTo) implements Change {
    @Override
    public Decision<DomainNamesChange, Boolean> decide(Names names, Done nothingElse) {
      return names.byName().containsKey(name)
          ? Decision.answer(false)
          : Decision.answer(true, List.of(new Added(name)));
    }
  }

  /** Lists a domain no more. */
  record Remove(String name, ActorRef<Answer<Boolean>> replyTo) implements Change {
    @Override
    public Decision<DomainNamesChange, Boolean> decide(Names names, Done nothingElse) {
      return names.byName().containsKey(name)
          ? Decision.answer(true, List.of(new Removed(name)))
          : Decision.answer(false);
    }
  }

  /** All names, ascending. */
  record ListAll(ActorRef<Answer<List<String>>> replyTo)
      implements DomainNamesCommand, StateQuestion<Names, Done, List<String>> {
    @Override
    public List<String> answer(Names names, Done nothingElse) {
      return List.copyOf(names.byName().keySet());
    }

    @Override
    public Optional<Parcel<List<String>>> divided(List<String> answer, Names names) {
      return Optional.of(new TextParcel(answer));
    }
  }

  /**
   * What the store has of the list.
   *
   * @param sequenceNumber of the last change; empty: nobody can say
   */
  record StoreSaid(OptionalLong sequenceNumber)
      implements DomainNamesCommand, StoredEntity.StoreWord {}

  /** To itself. */
  enum Signal implements DomainNamesCommand, ToItself {
    /** Write what has been gathered. */
    FLUSH,
    /** Leave. */
    STOP
  }
}
