package dev.staffetta.load.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.provider.Request.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BusyHourTest {
  private static final Population POPULATION = new Population(5_000, 1, Argon2Cost.DEFAULT);

  private final BusyHour hour = new BusyHour(POPULATION, 1);

  @Test
  void aStepHasTheExactMixAndOneLoginInFiveIsHashed() {
    List<Request> requests = hour.schedule(110, Duration.ofSeconds(10));

    assertThat(requests).hasSize(1_100);
    assertThat(requests).filteredOn(request -> request.kind() == Kind.INBOUND).hasSize(600);
    assertThat(requests).filteredOn(request -> request.kind() == Kind.SUBMISSION).hasSize(100);
    assertThat(requests)
        .filteredOn(
            request -> request.kind() != Kind.INBOUND && Population.isHashing(request.account()))
        .hasSize(100);
    assertThat(requests).extracting(Request::dueNanos).isSorted();
    assertThat(requests.get(1_099).dueNanos() / 1e9).isBetween(9.9, 10.0);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 150, BusyHour.MAX_RATE})
  void accountsAreAsColdAsInRealTimeAtAnyRate(int rate) {
    List<Request> requests = hour.schedule(rate, Duration.ofSeconds(200));
    Map<Integer, Long> lastUse = new HashMap<>();
    double warm = 0;
    for (Request request : requests) {
      Long before = lastUse.put(request.account(), request.dueNanos());
      if (before != null
          && request.dueNanos() - before < BusyHour.idleTimeout(POPULATION).toNanos()) {
        warm++;
      }
    }

    assertThat(warm / requests.size()).isBetween(0.28, 0.33);
  }

  @Test
  void theRealIdleTimeoutIsTheProductsDefault() {
    for (String entities : List.of("accounts", "mailboxes")) {
      assertThat(
              ConfigFactory.defaultReference()
                  .getDuration("staffetta." + entities + ".idle-timeout"))
          .isEqualTo(BusyHour.REAL_IDLE_TIMEOUT);
    }
  }
}
