package dev.staffetta.mailbox.groupware.scheduling;

import static dev.staffetta.mailbox.groupware.scheduling.SchedulingFixture.OLGA;
import static dev.staffetta.mailbox.groupware.scheduling.SchedulingFixture.event;
import static dev.staffetta.mailbox.groupware.scheduling.SchedulingFixture.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import dev.staffetta.core.model.MailAddress;
import dev.staffetta.core.model.Refusal;
import dev.staffetta.ports.groupware.CollectionId;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.store.jobs.TemporaryErrors;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Alice leaves, and Carol takes over her meeting with Bob and Olga. */
class LeaverMeetingsTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  private final SchedulingFixture fixture = new SchedulingFixture();
  private final LeaverMeetings leavers = fixture.newLeaverMeetings();

  @Test
  void anUnavailableGuestDelaysNeitherTheRoomNorTheOthersAndIsReportedInTheEnd() {
    fixture.save(fixture.alice, event("m", fixture.alice, fixture.bob, fixture.room, OLGA));
    fixture.unavailable.add(fixture.bob);

    assertThatThrownBy(() -> handOver(NOW.plusSeconds(60))).matches(TemporaryErrors::isOutage);

    assertThat(fixture.answers(fixture.room, newUid(), fixture.room)).containsExactly("ACCEPTED");
    assertThat(fixture.lastTo(OLGA).itip()).contains("METHOD:REQUEST", newUid());
    assertThatThrownBy(() -> handOver(NOW))
        .hasMessageContaining("not sent to bob@example.com")
        .matches(failure -> !TemporaryErrors.isOutage(failure));

    fixture.unavailable.clear();
    handOver(NOW);

    assertThat(fixture.copy(fixture.bob, "m")).contains("STATUS:CANCELLED");
    assertThat(fixture.copy(fixture.bob, newUid())).contains("NEEDS-ACTION");
    assertThat(fixture.mailTo(OLGA)).hasSize(3);
  }

  @Test
  void aGuestWhomALimitRefusesIsReportedAndReachedByARepetition() {
    fixture.save(fixture.alice, event("m", fixture.alice, fixture.carol, OLGA));
    fixture.refused.put(new MailAddress("olga", "peer.example"), Refusal.Code.LIMIT);

    assertThatThrownBy(() -> handOver(NOW)).hasMessageContaining("not sent to " + OLGA);
    fixture.refused.clear();
    handOver(NOW);

    assertThat(fixture.mailTo(OLGA)).hasSize(3);
    assertThat(fixture.copy(fixture.alice, "m")).contains("STATUS:CANCELLED");
  }

  @Test
  void aMeetingThatIsTooLargeForASummaryIsStillFound() {
    String dates =
        IntStream.range(0, 300)
            .mapToObj(i -> "RDATE:%d0304T100000Z".formatted(2031 + i))
            .collect(Collectors.joining("\n"));
    fixture.save(fixture.alice, event("large", fixture.alice, fixture.bob, dates));
    fixture.save(fixture.alice, event("small", fixture.alice, fixture.bob));
    assertThat(fixture.info(fixture.alice, "large").index().summary().isEmpty()).isTrue();

    assertThat(leavers.calendars().list(fixture.alice, NOW, 0, 10)).hasSize(2);
  }

  private void handOver(Instant retryUntil) {
    leavers.handOver(
        new LeaverMeetings.Leaver(fixture.alice, NOW, retryUntil),
        fixture.info(fixture.alice, "m").id(),
        fixture.carol);
  }

  private String newUid() {
    Selection all = new Selection.All(CollectionId.DEFAULT_CALENDAR);
    return Iterables.getOnlyElement(join(fixture.store.list(fixture.carol, all, "")).items())
        .index()
        .uid();
  }
}
