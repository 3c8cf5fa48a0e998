package dev.staffetta.nemesis.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * One step of a history. It is valid in any state, so that any step can be left out.
 *
 * @param phase a backup is made after phase 0, and the clocks jump after phase 1
 * @param user the account that it concerns
 * @param other a second account, or its domain, for the actions that need one
 */
record Step(int phase, Action action, Actor actor, int user, int other, int variant) {
  static final int PHASES = 3;
  private static final int STEPS_PER_PHASE = 12;

  /** Who sends the step's admin request. */
  enum Actor {
    OPERATOR,
    /** The token of the account's own domain. */
    TENANT,
    /** The console session of {@link Step#other}, who may or may not be an administrator. */
    OTHER_USER
  }

  /**
   * The history of a seed. It uses a random part of the actions and prefers one account, because
   * faults need several steps that meet.
   */
  static List<Step> history(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Action> actions = new ArrayList<>();
    for (Action action : Action.values()) {
      if (action == Action.RECEIVE || random.nextInt(5) < 2) {
        actions.addAll(Collections.nCopies(action.weight, action));
      }
    }
    int users = World.TENANT_OF_USER.size();
    int favourite = random.nextInt(users);
    int partner = random.nextInt(users);
    return IntStream.range(0, PHASES * STEPS_PER_PHASE)
        .mapToObj(
            i -> {
              boolean isSwapped = random.nextInt(5) == 0;
              int user = random.nextInt(6) == 0 ? random.nextInt(users) : favourite;
              int other = random.nextInt(3) == 0 ? random.nextInt(users) : partner;
              return new Step(
                  i / STEPS_PER_PHASE,
                  actions.get(random.nextInt(actions.size())),
                  Actor.values()[random.nextInt(5) / 2],
                  isSwapped ? other : user,
                  isSwapped ? user : other,
                  random.nextInt(12));
            })
        .toList();
  }

  @Override
  public String toString() {
    return "phase %d: %s user%d, by %s, other user%d, variant %d"
        .formatted(phase, action, user, actor, other, variant);
  }
}
