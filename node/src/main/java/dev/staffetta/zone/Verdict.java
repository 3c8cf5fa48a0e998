package dev.staffetta.zone;

import dev.staffetta.zone.Finding.State;
import java.util.List;

/**
 * The result of comparing published DNS records with the expected ones.
 *
 * @param instead data of the record to write, where it is not the wanted one
 */
record Verdict(State state, String remark, List<String> instead) {
  static final Verdict RIGHT = new Verdict(State.RIGHT, "", List.of());

  Verdict {
    instead = List.copyOf(instead);
  }

  static Verdict right(String remark) {
    return new Verdict(State.RIGHT, remark, List.of());
  }

  static Verdict missing() {
    return new Verdict(State.MISSING, "", List.of());
  }

  static Verdict wrong(String remark) {
    return new Verdict(State.WRONG, remark, List.of());
  }

  static Verdict unknown(String why) {
    return new Verdict(State.UNKNOWN, why, List.of());
  }

  Verdict insteadWrite(String data) {
    return new Verdict(state, remark, List.of(data));
  }
}
