package dev.staffetta.sieve;

/** A compiled Sieve command. Immutable. */
@FunctionalInterface
interface Instruction {
  void run(Run run) throws RunFault;
}
