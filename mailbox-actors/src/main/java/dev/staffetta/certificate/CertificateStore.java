package dev.staffetta.certificate;

import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntitySharding;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/**
 * Named text entries, such as certificates and keys, shared by all nodes. Every acknowledged change
 * is durable; stages fail with a {@link dev.staffetta.model.Refusal}.
 */
public final class CertificateStore {
  private final EntitySharding shards;

  private CertificateStore(EntitySharding shards) {
    this.shards = shards;
  }

  /** Makes this node ready to have them. */
  public static CertificateStore start(EntitySharding shards, EntityHostFactory places) {
    shards.start(
        CertificateStoreEntity.TYPE,
        CertificateStoreCommand.Signal.STOP,
        entity -> CertificateStoreEntity.create(places.of(entity)));
    return new CertificateStore(shards);
  }

  private EntityRef<CertificateStoreCommand> papers() {
    return shards.entity(CertificateStoreEntity.TYPE, CertificateStoreEntity.ID);
  }

  /** Keeps a text, in the place of the one of that name; whether it is another than before. */
  public CompletionStage<Boolean> put(String name, String text) {
    return shards.ask(
        papers(), replyTo -> new CertificateStoreCommand.PutEntry(name, text, replyTo));
  }

  /** Keeps a text no more; whether it was there. */
  public CompletionStage<Boolean> remove(String name) {
    return shards.ask(papers(), replyTo -> new CertificateStoreCommand.RemoveEntry(name, replyTo));
  }

  /** The text of a name. */
  public CompletionStage<Optional<String>> read(String name) {
    return shards
        .<CertificateStoreCommand, String>ask(
            papers(), replyTo -> new CertificateStoreCommand.Read(name, replyTo))
        .thenApply(text -> Optional.of(text).filter(there -> !there.isEmpty()));
  }

  /** The names of all, ascending. */
  public CompletionStage<List<String>> names() {
    return shards.ask(papers(), CertificateStoreCommand.ListNames::new);
  }

  /** Another number when any of them has changed. */
  public CompletionStage<Long> version() {
    return shards.ask(papers(), CertificateStoreCommand.Version::new);
  }
}
