package dev.staffetta.certificate;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.certificate.CertificateStoreChange.Entries;
import dev.staffetta.certificate.CertificateStoreChange.EntryRemoved;
import dev.staffetta.certificate.CertificateStoreChange.EntryStored;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.StateQuery;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.sharding.TextChunkedReply;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for the certificate store entity. */
@JsonTypeName("PapersCommand")
public sealed interface CertificateStoreCommand extends EntityMessage {
  /** Of one text: a certificate with its issuers and its key has some 8 KB. */
  int MAX_ENTRY_LENGTH = 64 * 1024;

  /** Each domain has one or two. */
  int MAX_ENTRIES = 10_000;

  /** A command that may change them; answered with whether it did. */
  sealed interface Change
      extends CertificateStoreCommand,
          EntityCommand<Entries, CertificateStoreChange, Done, Boolean> {}

  /** Keeps a text, in the place of the one of that name. */
  @JsonTypeName("PapersCommand.Keep")
  record PutEntry(String name, String text, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<CertificateStoreChange, Boolean> decide(
        Entries papers, Done nothingElse) {
      if (text.equals(papers.byName().get(name))) {
        return CommandDecision.answer(false);
      }
      if (text.length() > MAX_ENTRY_LENGTH || papers.byName().size() >= MAX_ENTRIES) {
        throw new Refusal(Refusal.Code.LIMIT, "there is no room for " + name);
      }
      return CommandDecision.answer(true, List.of(new EntryStored(name, text)));
    }

    /** Without the text, which may be a key. */
    @Override
    public String toString() {
      return "Keep[" + name + "]";
    }
  }

  /** Keeps a text no more. */
  @JsonTypeName("PapersCommand.Drop")
  record RemoveEntry(String name, ActorRef<EntityReply<Boolean>> replyTo) implements Change {
    @Override
    public CommandDecision<CertificateStoreChange, Boolean> decide(
        Entries papers, Done nothingElse) {
      return papers.byName().containsKey(name)
          ? CommandDecision.answer(true, List.of(new EntryRemoved(name)))
          : CommandDecision.answer(false);
    }
  }

  /** The text of a name; empty: there is none. */
  record Read(String name, ActorRef<EntityReply<String>> replyTo)
      implements CertificateStoreCommand, StateQuery<Entries, Done, String> {
    @Override
    public String answer(Entries papers, Done nothingElse) {
      return papers.byName().getOrDefault(name, "");
    }
  }

  /** How often they have changed: who knows the number knows them all. */
  record Version(ActorRef<EntityReply<Long>> replyTo)
      implements CertificateStoreCommand, StateQuery<Entries, Done, Long> {
    @Override
    public Long answer(Entries papers, Done nothingElse) {
      return papers.version();
    }
  }

  /** The names of all, ascending. */
  record ListNames(ActorRef<EntityReply<List<String>>> replyTo)
      implements CertificateStoreCommand, StateQuery<Entries, Done, List<String>> {
    @Override
    public List<String> answer(Entries papers, Done nothingElse) {
      return List.copyOf(papers.byName().keySet());
    }

    @Override
    public Optional<ChunkedReply<List<String>>> chunked(List<String> answer, Entries papers) {
      return Optional.of(new TextChunkedReply(answer));
    }
  }

  /**
   * What the store has of them.
   *
   * @param sequenceNumber of the last change; empty: nobody can say
   */
  record StoreChecked(OptionalLong sequenceNumber)
      implements CertificateStoreCommand, StoredEntity.StoreCheckResult {}

  /** To itself. */
  enum Signal implements CertificateStoreCommand, LocalOnly {
    /** Write what has been gathered. */
    FLUSH,
    /** Leave. */
    STOP
  }
}
