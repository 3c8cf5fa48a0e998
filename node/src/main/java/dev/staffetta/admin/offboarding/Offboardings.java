package dev.staffetta.admin.offboarding;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import dev.staffetta.admin.offboarding.Offboarding.Phase;
import dev.staffetta.admin.offboarding.Offboarding.Progress;
import dev.staffetta.admin.offboarding.Step.Action;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Authorities;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.sharding.Feature;
import dev.staffetta.store.jobs.TemporaryErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Previews and runs offboardings.
 *
 * <p>An offboarding is stored with a timer before anything changes, and again after each action.
 * The request itself ends the leaver's access; the leader of the account's partition does the rest,
 * and everything if the request's node has died. Two runners may overlap, since actions can be
 * repeated and only one of them records each. Thread-safe.
 */
public final class Offboardings {
  private static final Logger log = LoggerFactory.getLogger(Offboardings.class);

  /** How long the timer leaves an offboarding to its request. */
  private static final Duration REQUEST_TIME = Duration.ofSeconds(20);

  /** No action starts after this time, because the partition's other timers wait for a run. */
  private static final Duration RUN_TIME = Duration.ofSeconds(3);

  private final OffboardingServices services;
  private final AccountDataStore accountData;

  private Offboardings(OffboardingServices services) {
    this.services = services;
    this.accountData = services.mail().accountData();
  }

  /** Also continues those that other nodes have begun. */
  public static Offboardings start(OffboardingServices services) {
    Offboardings offboardings = new Offboardings(services);
    offboardings.accountData.onDue(AccountDataTypes.OFFBOARDING, offboardings::onDue);
    return offboardings;
  }

  OffboardingServices services() {
    return services;
  }

  /**
   * What {@link #begin} would do, with the first {@link HandoverSteps#MAX_MEETINGS_AT_ONCE}
   * meetings.
   */
  CompletionStage<List<HandoverItem>> preview(AccountId leaver, Offboarding.Order order) {
    Offboarding draft = new Offboarding("", order, order.startedAt(), Progress.START);
    return Stages.flatMap(List.of(Phase.values()), phase -> step(phase, leaver, draft).plan(""))
        .thenApply(actions -> actions.stream().map(Action::item).toList());
  }

  /** Replaces any earlier offboarding. Completes when the leaver's logins and roles have ended. */
  CompletionStage<Offboarding> begin(AccountId leaver, Offboarding.Order order) {
    return services
        .upgrade()
        .orRefuse(Feature.LEAVERS, () -> store(leaver, order))
        .thenCompose(
            stored ->
                run(
                    leaver,
                    progress ->
                        progress
                            .step()
                            .filter(step -> step.compareTo(Phase.ROLES) <= 0)
                            .isPresent()))
        .thenCompose(done -> find(leaver))
        .thenApply(
            found ->
                found.orElseThrow(
                    () -> new Refusal(Refusal.Code.NONEXISTENT, leaver + " has been removed")));
  }

  /** That of an account that has been resumed since is not continued. */
  private CompletionStage<Offboarding> store(AccountId leaver, Offboarding.Order order) {
    String id = UUID.randomUUID().toString();
    return services
        .mail()
        .identities()
        .suspensions()
        .of(leaver)
        .thenCompose(
            suspension ->
                accountData.<Optional<Offboarding>, Offboarding>change(
                    leaver,
                    Offboarding.CODEC,
                    before -> {
                      Offboarding fresh =
                          before
                              .filter(last -> last.isRunning() || suspension.isPresent())
                              .map(last -> last.repeated(id, order))
                              .orElse(
                                  new Offboarding(id, order, order.startedAt(), Progress.START));
                      return dueAt(services.clock().instant().plus(REQUEST_TIME), fresh, fresh);
                    }));
  }

  public CompletionStage<Boolean> hasBegun(AccountId account) {
    return find(account).thenApply(Optional::isPresent);
  }

  CompletionStage<Optional<Offboarding>> find(AccountId leaver) {
    return accountData.read(leaver, Offboarding.CODEC);
  }

  private CompletionStage<Void> onDue(AccountId account) {
    long deadline = System.nanoTime() + RUN_TIME.toNanos();
    return services
        .findAccount(account)
        .thenCompose(
            found ->
                found
                    .map(leaver -> run(leaver, progress -> System.nanoTime() - deadline < 0))
                    .orElseGet(Stages::done));
  }

  /** Runs actions while a condition holds, and leaves the rest to the timer. */
  private CompletionStage<Void> run(AccountId leaver, Predicate<Progress> goesOn) {
    return find(leaver)
        .thenCompose(
            found ->
                found
                    .filter(Offboarding::isRunning)
                    .map(
                        first ->
                            Stages.repeat(
                                first,
                                current ->
                                    advance(leaver, current, goesOn)
                                        .thenApply(
                                            next ->
                                                next.filter(
                                                    it ->
                                                        it.isRunning()
                                                            && goesOn.test(it.progress())))))
                    .orElseGet(Stages::done))
        .thenCompose(
            done ->
                accountData.<Optional<Offboarding>, Boolean>change(
                    leaver,
                    Offboarding.CODEC,
                    stored ->
                        stored
                            .filter(Offboarding::isRunning)
                            .map(running -> dueAt(services.clock().instant(), running, true))
                            .orElse(Change.none(false))))
        .thenAccept(isRunning -> {});
  }

  /** Runs at least one action, or completes a step. Empty if another runner has come first. */
  private CompletionStage<Optional<Offboarding>> advance(
      AccountId leaver, Offboarding current, Predicate<Progress> goesOn) {
    Phase phase = current.progress().step().orElseThrow();
    return step(phase, leaver, current)
        .plan(current.progress().after())
        .thenCompose(
            actions ->
                actions.isEmpty()
                    ? record(leaver, current, current.progress().nextStep())
                    : runAll(leaver, current, actions, goesOn));
  }

  private CompletionStage<Optional<Offboarding>> runAll(
      AccountId leaver, Offboarding first, List<Action> actions, Predicate<Progress> goesOn) {
    AtomicReference<Optional<Offboarding>> last = new AtomicReference<>(Optional.of(first));
    return Stages.repeat(
            0,
            index -> {
              Offboarding current = last.get().orElseThrow();
              Action action = actions.get(index);
              return attempt(leaver, current, action)
                  .thenCompose(
                      item -> record(leaver, current, current.progress().with(action.key(), item)))
                  .thenApply(
                      next -> {
                        last.set(next);
                        return next.filter(
                                it -> index + 1 < actions.size() && goesOn.test(it.progress()))
                            .map(any -> index + 1);
                      });
            })
        .thenApply(done -> last.get());
  }

  /** Fails only during an outage. Any other failure is reported, and the next action runs. */
  private CompletionStage<HandoverItem> attempt(
      AccountId leaver, Offboarding current, Action action) {
    boolean handsOver =
        current.progress().step().orElseThrow().handsOver()
            || action.item().isAnyOf(HandoverItem.Kind.SHARE_PASSED_ON);
    return (handsOver ? requireAuthority(leaver, current) : Stages.done())
        .thenCompose(allowed -> action.run().get())
        .thenApply(done -> action.item())
        .exceptionallyCompose(
            failure -> {
              if (TemporaryErrors.isOutage(failure)) {
                return failedStage(failure);
              }
              if (Stages.cause(failure) instanceof Refusal refusal) {
                return completedStage(action.item().failed(refusal.getMessage()));
              }
              log.error("{}: offboarding failed at {}", leaver, action.item().kind(), failure);
              return completedStage(
                  action.item().failed("an internal error; see the server's log"));
            });
  }

  private CompletionStage<Void> requireAuthority(AccountId leaver, Offboarding offboarding) {
    return services
        .access()
        .check(Authority.parse(offboarding.order().authority()), leaver.domain())
        .thenAcceptBoth(
            services.mail().identities().suspensions().of(leaver),
            (status, suspension) -> {
              if (status != Authorities.Status.VALID) {
                throw new Refusal(
                    Refusal.Code.NOPERM, "the administrator who asked for it has lost access");
              }
              if (suspension.isEmpty()) {
                throw new Refusal(Refusal.Code.CANNOT, "the account is not suspended");
              }
            });
  }

  private CompletionStage<Optional<Offboarding>> record(
      AccountId leaver, Offboarding read, Progress progress) {
    Optional<Offboarding> changed = Optional.of(read.with(progress));
    return accountData.change(
        leaver,
        Offboarding.CODEC,
        stored ->
            stored.equals(Optional.of(read))
                ? new Change<>(
                    Optional.of(changed), Optional.empty(), changed, /* isRevocation= */ true)
                : Change.none(Optional.empty()));
  }

  private Step step(Phase phase, AccountId leaver, Offboarding offboarding) {
    AccessSteps access = new AccessSteps(services, leaver, offboarding.order());
    HandoverSteps handover = new HandoverSteps(services, leaver, offboarding);
    return switch (phase) {
      case OLD_FORWARD -> Step.of(access::oldForward);
      case ACCESS -> Step.of(access::access);
      case ROLES -> Step.of(access::roles);
      case FILTERS -> Step.of(access::filters);
      case GRANTS ->
          Step.of(
              () ->
                  Stages.flatMap(
                      List.of(handover.earlierLeavers(), access.grants()), actions -> actions));
      case OLD_SHARES -> Step.of(access::oldShares);
      case NEW_MAIL -> Step.of(handover::newMail);
      case SHARE -> Step.of(handover::share);
      case MEETINGS -> handover::meetings;
      case ALIASES -> Step.of(handover::aliases);
    };
  }

  /** The record is bounded, and access must end also on a nearly full disk. */
  private static <R> Change<Optional<Offboarding>, R> dueAt(
      Instant due, Offboarding value, R result) {
    return new Change<>(
        Optional.of(Optional.of(value)), Optional.of(due), result, /* isRevocation= */ true);
  }
}
