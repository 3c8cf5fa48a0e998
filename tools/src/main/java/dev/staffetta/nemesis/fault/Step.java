package dev.staffetta.nemesis.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * A place at which {@link Breakpoints} can hold a node: a class, and the method that it calls next.
 * The nodes load this type and its enums, so they may depend on nothing else.
 */
public interface Step {
  String name();

  String className();

  String method();

  static List<Step> all() {
    List<Step> all = new ArrayList<>(List.of(SplitStep.values()));
    all.addAll(List.of(RecoveryStep.values()));
    return all;
  }
}
