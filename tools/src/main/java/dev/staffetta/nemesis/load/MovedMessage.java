package dev.staffetta.nemesis.load;

import java.util.Optional;

/**
 * A message that a client has moved between its own account and a team's, as the client last knew
 * it. The client leaves a message alone once a command for it has got no OK.
 *
 * @param isInTeam where the last acknowledged command put it
 */
record MovedMessage(String token, Stage stage, boolean isInTeam) {
  /** How far the move is known to have progressed. */
  enum Stage {
    APPEND_UNACKNOWLEDGED,
    ACKNOWLEDGED,
    MOVE_UNACKNOWLEDGED
  }

  /** The violation, if any, when the two accounts have these numbers of copies. */
  Optional<String> violation(int inOwn, int inTeam) {
    int here = isInTeam ? inTeam : inOwn;
    int there = isInTeam ? inOwn : inTeam;
    boolean isRight =
        switch (stage) {
          case APPEND_UNACKNOWLEDGED -> here <= 1 && there == 0;
          case ACKNOWLEDGED -> here == 1 && there == 0;
          case MOVE_UNACKNOWLEDGED -> here <= 1 && there <= 1 && here + there > 0;
        };
    return isRight
        ? Optional.empty()
        : Optional.of(
            "%s is %s: %d in its own account and %d in the team's"
                .formatted(
                    this, here + there == 0 ? "lost" : "misplaced or duplicated", inOwn, inTeam));
  }
}
