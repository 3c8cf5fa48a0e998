package dev.staffetta.certificate;

import dev.staffetta.certificate.CertificateStoreChange.Entries;
import dev.staffetta.sharding.EntityHost;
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
final class CertificateStoreEntity
    extends StoredEntity<CertificateStoreCommand, CertificateStoreChange, Entries, Done> {
  static final EntityTypeKey<CertificateStoreCommand> TYPE =
      EntityTypeKey.create(CertificateStoreCommand.class, "Papers");

  /** The entity's id. */
  static final String ID = "all";

  private static final int SNAPSHOT_EVERY = 100;

  static Behavior<CertificateStoreCommand> create(EntityHost<CertificateStoreCommand> place) {
    return start(CertificateStoreCommand.class, start -> new CertificateStoreEntity(start, place));
  }

  private CertificateStoreEntity(
      StartContext<CertificateStoreCommand> start, EntityHost<CertificateStoreCommand> place) {
    super(
        "Papers|" + ID,
        start,
        place,
        new InternalMessages<>(
            CertificateStoreCommand.StoreChecked::new,
            CertificateStoreCommand.Signal.FLUSH,
            CertificateStoreCommand.Signal.STOP),
        SNAPSHOT_EVERY);
  }

  @Override
  public Entries emptyState() {
    return new Entries(TreePMap.empty(), 0);
  }

  @Override
  protected Done decisionContext(long lastChange) {
    return Done.getInstance();
  }

  /** It has none. */
  @Override
  protected Effect<CertificateStoreChange, Entries> onOther(
      Entries papers, CertificateStoreCommand message) {
    return Effect().unhandled();
  }
}
