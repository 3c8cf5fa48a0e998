package dev.staffetta.store.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaDigestTest {
  /** Each character is a replica's digest; a dash means none. */
  @ParameterizedTest
  @CsvSource({
    "a, '', 1, NOT_COMPARED",
    "-, aa, 3, NOT_COMPARED",
    "a, --, 3, NOT_COMPARED",
    "a, a-, 3, AGREES",
    "a, ab, 3, AGREES",
    "a, bb, 3, OUTVOTED",
    "a, b, 3, UNDECIDED",
    "a, b, 2, UNDECIDED",
    "a, bc, 3, UNDECIDED",
    "a, abb, 4, UNDECIDED",
    "a, bb--, 5, UNDECIDED"
  })
  void onlyAMajorityOfTheGroupOutvotesAReplica(
      char own, String others, int replicas, ReplicaDigest.Verdict verdict) {
    assertThat(
            ReplicaDigest.compare(
                digest(own), others.chars().mapToObj(ReplicaDigestTest::digest).toList(), replicas))
        .isEqualTo(verdict);
  }

  private static ByteString digest(int symbol) {
    return symbol == '-' ? ByteString.EMPTY : ByteString.copyFrom(new byte[] {(byte) symbol});
  }
}
