package dev.staffetta.certificate;

import dev.staffetta.certificate.PapersChange.Dropped;
import dev.staffetta.certificate.PapersChange.Kept;
import dev.staffetta.certificate.PapersChange.Papers;
import dev.staffetta.ports.Refusal;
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

/** A command or query for the certificate store entity. */
public sealed interface PapersCommand extends EntityMessage {
  /** Of one text: a certificate with its issuers and its key has some 8 KB. */
  int LONGEST = 64 * 1024;

  /** Each domain has one or two. */
  int MOST = 10_000;

  /** A command that may change them; answered with whether it did. */
  sealed interface Change
      extends PapersCommand, DecidedCommand<Papers, PapersChange, Done, Boolean> {}

  /** Keeps a text, in the place of the one of that name. */
  record Keep(String name, String text, ActorRef<Answer<Boolean>> replyTo) implements Change {
    @Override
    public Decision<PapersChange, Boolean> decide(Papers papers, Done nothingElse) {
      if (text.equals(papers.byName().get(name))) {
        return Decision.answer(false);
      }
      if (text.length() > LONGEST || papers.byName().size() >= MOST) {
        throw new Refusal(Refusal.Code.LIMIT, "there is no room for " + name);
      }
      return Decision.answer(true, List.of(new Kept(name, text)));
    }

    /** Without the text, which may be a key. */
    @Override
    public String toString() {
      return "Keep[" + name + "]";
    }
  }

  /** Keeps a text no more. */
  record Drop(String name, ActorRef<Answer<Boolean>> replyTo) implements Change {
    @Override
    public Decision<PapersChange, Boolean> decide(Papers papers, Done nothingElse) {
      return papers.byName().containsKey(name)
          ? Decision.answer(true, List.of(new Dropped(name)))
          : Decision.answer(false);
    }
  }

  /** The text of a name; empty: there is none. */
  record Read(String name, ActorRef<Answer<String>> replyTo)
      implements PapersCommand, StateQuestion<Papers, Done, String> {
    @Override
    public String answer(Papers papers, Done nothingElse) {
      return papers.byName().getOrDefault(name, "");
    }
  }

  /** How often they have changed: who knows the number knows them all. */
  record Version(ActorRef<Answer<Long>> replyTo)
      implements PapersCommand, StateQuestion<Papers, Done, Long> {
    @Override
    public Long answer(Papers papers, Done nothingElse) {
      return papers.version();
    }
  }

  /** The names of all, ascending. */
  record ListNames(ActorRef<Answer<List<String>>> replyTo)
      implements PapersCommand, StateQuestion<Papers, Done, List<String>> {
    @Override
    public List<String> answer(Papers papers, Done nothingElse) {
      return List.copyOf(papers.byName().keySet());
    }

    @Override
    public Optional<Parcel<List<String>>> divided(List<String> answer, Papers papers) {
      return Optional.of(new TextParcel(answer));
    }
  }

  /**
   * What the store has of them.
   *
   * @param sequenceNumber of the last change; empty: nobody can say
   */
  record StoreSaid(OptionalLong sequenceNumber) implements PapersCommand, StoredEntity.StoreWord {}

  /** To itself. */
  enum Signal implements PapersCommand, ToItself {
    /** Write what has been gathered. */
    FLUSH,
    /** Leave. */
    STOP
  }
}
