package dev.staffetta.load.features;

/** One thing that a user does. It can be repeated, and throws if the server refuses it. */
record Probe(String name, Action action) {
  interface Action {
    void run(Customer customer) throws Exception;
  }
}
