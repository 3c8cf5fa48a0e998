package dev.staffetta.domain.entity;

import dev.staffetta.config.AccountSettings;
import dev.staffetta.domain.entity.DomainCommand.Signal;
import dev.staffetta.domain.entity.DomainCommand.StoreChecked;
import dev.staffetta.model.MailAddress;
import dev.staffetta.sharding.EntityHost;
import dev.staffetta.sharding.ResidentEntities;
import dev.staffetta.sharding.StoredEntity;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.javadsl.Effect;

/**
 * The persistent actor of one domain. It owns the domain's account list and aliases, which only a
 * {@link DomainChange} changes. Importing many accounts takes few writes; see {@link StoredEntity}.
 *
 * <p>The entity of a domain that does not exist is passivated soon after it has replied.
 */
public final class Domain
    extends StoredEntity<DomainCommand, DomainChange, DomainState, DomainContext> {
  public static final EntityTypeKey<DomainCommand> TYPE =
      EntityTypeKey.create(DomainCommand.class, "Domain");

  /**
   * How long one that does not exist stays to say so: who sends mail elsewhere asks for each
   * recipient twice, and recovering to answer is dear.
   */
  private static final Duration ABSENT_IDLE_TIMEOUT = Duration.ofSeconds(3);

  private static final int MAX_ALIAS_TARGETS = 1000;

  private static final long BYTES_PER_ADDRESS = 256;

  private final String name;
  private final AccountSettings settings;
  private final Optional<MailAddress> postmaster;
  private final ActorContext<DomainCommand> context;

  /**
   * A domain.
   *
   * @param postmaster gets mail for postmaster where the domain has no such account or alias
   * @param place where it is
   */
  public static Behavior<DomainCommand> create(
      String name,
      AccountSettings settings,
      Optional<MailAddress> postmaster,
      EntityHost<DomainCommand> place) {
    return start(
        DomainCommand.class, start -> new Domain(name, settings, postmaster, start, place));
  }

  private Domain(
      String name,
      AccountSettings settings,
      Optional<MailAddress> postmaster,
      StartContext<DomainCommand> start,
      EntityHost<DomainCommand> place) {
    super(
        "Domain|" + name,
        start,
        place,
        new InternalMessages<>(StoreChecked::new, Signal.FLUSH, Signal.STOP),
        settings.snapshotEvery());
    this.name = name;
    this.settings = settings;
    this.postmaster = postmaster;
    this.context = start.context();
    context.setReceiveTimeout(settings.idleTimeout(), Signal.IDLE);
  }

  @Override
  protected Optional<ResidentEntities.Footprint<DomainCommand>> footprint(DomainState state) {
    return Optional.of(
        new ResidentEntities.Footprint<>(
            BYTES_PER_ADDRESS * (state.accounts().size() + (long) state.aliases().size()),
            Signal.IDLE));
  }

  @Override
  public DomainState emptyState() {
    return DomainState.absent(name);
  }

  @Override
  protected DomainContext decisionContext(long lastChange) {
    return new DomainContext(MAX_ALIAS_TARGETS, postmaster, lastChange);
  }

  /** Nobody has said anything for long. */
  @Override
  protected Effect<DomainChange, DomainState> onOther(DomainState state, DomainCommand idle) {
    requestPassivation();
    return Effect().none();
  }

  @Override
  protected void written(DomainState state) {
    stayAsLongAs(state);
  }

  @Override
  protected void confirmed(DomainState state) {
    stayAsLongAs(state);
  }

  private void stayAsLongAs(DomainState state) {
    context.setReceiveTimeout(
        state.exists() ? settings.idleTimeout() : ABSENT_IDLE_TIMEOUT, Signal.IDLE);
  }
}
