package dev.staffetta.nemesis.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedMessageTest {
  @ParameterizedTest
  @CsvSource({
    "ACKNOWLEDGED, 0, 1, true",
    "ACKNOWLEDGED, 0, 0, false",
    "ACKNOWLEDGED, 1, 0, false",
    "ACKNOWLEDGED, 1, 1, false",
    "MOVE_UNACKNOWLEDGED, 1, 1, true",
    "MOVE_UNACKNOWLEDGED, 1, 0, true",
    "MOVE_UNACKNOWLEDGED, 0, 0, false",
    "MOVE_UNACKNOWLEDGED, 2, 0, false",
    "APPEND_UNACKNOWLEDGED, 0, 0, true",
    "APPEND_UNACKNOWLEDGED, 0, 2, false"
  })
  void duplicateIsAllowedOnlyAfterAMoveWithoutOkAndLossNever(
      MovedMessage.Stage stage, int inOwn, int inTeam, boolean isAllowed) {
    assertThat(new MovedMessage("t1", stage, true).violation(inOwn, inTeam).isEmpty())
        .isEqualTo(isAllowed);
  }
}
