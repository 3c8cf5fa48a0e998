package dev.staffetta.domain;

import dev.staffetta.domain.DomainNamesChange.Names;
import dev.staffetta.domain.DomainNamesCommand.Signal;
import dev.staffetta.domain.DomainNamesCommand.StoreSaid;
import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.StoredEntity;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.pcollections.TreePMap;

/**
 * The single entity that lists all domains of the cluster. It is used only for listing; whether a
 * domain exists is decided by the {@link Domain} itself.
 */
public final class DomainNames
    extends StoredEntity<DomainNamesCommand, DomainNamesChange, Names, Done> {
  /** The entity's id. */
  public static final String ID = "all";

  private static final int SNAPSHOT_EVERY = 200;

  /** The list. */
  public static Behavior<DomainNamesCommand> create(Place<DomainNamesCommand> place) {
    return start(DomainNamesCommand.class, start -> new DomainNames(start, place));
  }

  private DomainNames(Start<DomainNamesCommand> start, Place<DomainNamesCommand> place) {
    super(
        "DomainNames|" + ID,
        start,
        place,
        new OwnWords<>(StoreSaid::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
  }

  @Override
  public Names emptyState() {
    return new Names(TreePMap.empty());
  }

  @Override
  protected Done circumstances(long lastChange) {
    return Done.getInstance();
  }

  /** It has none. */
  @Override
  protected Effect<DomainNamesChange, Names> onOther(Names names, DomainNamesCommand message) {
    return Effect().unhandled();
  }
}
