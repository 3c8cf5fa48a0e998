package dev.staffetta.setup;

import java.util.Collection;
import java.util.concurrent.CompletionStage;

/** The names that a new node may not use. */
interface ReservedNodeNames {
  /** All of them. */
  CompletionStage<? extends Collection<String>> all();

  /** A machine has joined, and gets this name. */
  CompletionStage<?> add(String node);
}
