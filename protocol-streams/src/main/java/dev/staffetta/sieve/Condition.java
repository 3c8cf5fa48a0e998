package dev.staffetta.sieve;

/** A compiled Sieve test. Immutable. */
@FunctionalInterface
interface Condition {
  boolean holds(Run run) throws RunFault;
}
