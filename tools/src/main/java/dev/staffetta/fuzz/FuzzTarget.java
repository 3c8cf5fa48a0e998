package dev.staffetta.fuzz;

import java.util.List;
import org.apache.pekko.util.ByteString;

/** Feeds arbitrary bytes to the parsers behind one entry point. */
interface FuzzTarget {
  /** Returns normally for any input, valid or not; whatever it throws is a finding. */
  void run(ByteString input) throws Exception;

  /** The size in bytes from which the limits on CPU time and allocation are computed. */
  default long chargedSize(ByteString input) {
    return input.size();
  }

  /** Seeds taken from the resources of other tests, in addition to the target's own corpus. */
  default List<ByteString> borrowedSeeds() {
    return List.of();
  }
}
