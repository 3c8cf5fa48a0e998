package dev.staffetta.store.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DueIndexTest {
  private static final Instant DUE = Instant.ofEpochSecond(16);

  @ParameterizedTest
  @CsvSource({
    "CONTENT_SWEEP, 330000000000003e80",
    "QUEUE_FINISH_TIME, 420000000000003e80",
    "CERTIFICATE_RENEWAL, 67520000000000003e80",
    "CERTIFICATE_REQUEST, 67510000000000003e80",
    "CERTIFICATE_DISCOVERY, 67440000000000003e80",
    "ACCOUNT_DATA, 810000000000003e80",
    "DKIM_ROTATION, 910000000000000010",
    "UNDELETE_TASK, d30000000000003e80"
  })
  void keysKeepTheirStoredBytes(DueIndex index, String hex) {
    assertThat(HexFormat.of().formatHex(index.key(DUE).build())).isEqualTo(hex);
  }

  @ParameterizedTest
  @EnumSource
  void aKeyIsReadBack(DueIndex index) {
    byte[] key = index.key(DUE).text("zoë").utf8("rest").build();
    assertThat(index.time(key)).isEqualTo(DUE);
    assertThat(index.texts(key)).containsExactly("zoë", "rest");
  }

  @ParameterizedTest
  @EnumSource
  void anEntryIsDueOnceItsTimeHasPassed(DueIndex index) {
    byte[] key = index.key(DUE).text("a").build();
    assertThat(index.before(DUE).contains(key)).isFalse();
    assertThat(index.from(DUE).contains(key)).isTrue();
    assertThat(index.before(DUE.plusMillis(1)).contains(key)).isTrue();
    assertThat(index.from(DUE.plusMillis(1)).contains(key)).isFalse();
  }

  @Test
  void indexesOfOneFamilyDoNotOverlap() {
    byte[] key = DueIndex.CERTIFICATE_REQUEST.key(DUE).build();
    assertThat(DueIndex.CERTIFICATE_RENEWAL.before(DUE.plusSeconds(1)).contains(key)).isFalse();
    assertThat(DueIndex.CERTIFICATE_DISCOVERY.from(Instant.EPOCH).contains(key)).isFalse();
  }
}
