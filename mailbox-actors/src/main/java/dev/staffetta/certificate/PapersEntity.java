package dev.staffetta.certificate;

import dev.staffetta.certificate.PapersChange.Papers;
import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.StoredEntity;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.pcollections.TreePMap;

/**
 * The single entity behind the certificate store. It owns the named entries, and each change to one
 * is an event. It does nothing on its own, so a crash between two events loses nothing.
 */
final class PapersEntity extends StoredEntity<PapersCommand, PapersChange, Papers, Done> {
  static final EntityTypeKey<PapersCommand> TYPE =
      EntityTypeKey.create(PapersCommand.class, "Papers");

  /** The entity's id. */
  static final String ID = "all";

  private static final int SNAPSHOT_EVERY = 100;

  static Behavior<PapersCommand> create(Place<PapersCommand> place) {
    return start(PapersCommand.class, start -> new PapersEntity(start, place));
  }

  private PapersEntity(Start<PapersCommand> start, Place<PapersCommand> place) {
    super(
        "Papers|" + ID,
        start,
        place,
        new OwnWords<>(
            PapersCommand.StoreSaid::new, PapersCommand.Signal.FLUSH, PapersCommand.Signal.STOP),
        SNAPSHOT_EVERY);
  }

  @Override
  public Papers emptyState() {
    return new Papers(TreePMap.empty(), 0);
  }

  @Override
  protected Done circumstances(long lastChange) {
    return Done.getInstance();
  }

  /** It has none. */
  @Override
  protected Effect<PapersChange, Papers> onOther(Papers papers, PapersCommand message) {
    return Effect().unhandled();
  }
}
