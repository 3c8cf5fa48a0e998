package dev.staffetta.certificate;

import dev.staffetta.sharding.Places;
import dev.staffetta.sharding.Shards;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/**
 * Named text entries, such as certificates and keys, shared by all nodes. Every acknowledged change
 * is durable; stages fail with a {@link dev.staffetta.ports.Refusal}.
 */
public final class CommonPapers {
  private final Shards shards;

  private CommonPapers(Shards shards) {
    this.shards = shards;
  }

  /** Makes this node ready to have them. */
  public static CommonPapers start(Shards shards, Places places) {
    shards.start(
        PapersEntity.TYPE,
        PapersCommand.Signal.STOP,
        entity -> PapersEntity.create(places.of(entity)));
    return new CommonPapers(shards);
  }

  private EntityRef<PapersCommand> papers() {
    return shards.entity(PapersEntity.TYPE, PapersEntity.ID);
  }

  /** Keeps a text, in the place of the one of that name; whether it is another than before. */
  public CompletionStage<Boolean> keep(String name, String text) {
    return shards.ask(papers(), replyTo -> new PapersCommand.Keep(name, text, replyTo));
  }

  /** Keeps a text no more; whether it was there. */
  public CompletionStage<Boolean> drop(String name) {
    return shards.ask(papers(), replyTo -> new PapersCommand.Drop(name, replyTo));
  }

  /** The text of a name. */
  public CompletionStage<Optional<String>> read(String name) {
    return shards
        .<PapersCommand, String>ask(papers(), replyTo -> new PapersCommand.Read(name, replyTo))
        .thenApply(text -> Optional.of(text).filter(there -> !there.isEmpty()));
  }

  /** The names of all, ascending. */
  public CompletionStage<List<String>> names() {
    return shards.ask(papers(), PapersCommand.ListNames::new);
  }

  /** Another number when any of them has changed. */
  public CompletionStage<Long> version() {
    return shards.ask(papers(), PapersCommand.Version::new);
  }
}
