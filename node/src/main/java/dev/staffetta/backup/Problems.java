package dev.staffetta.backup;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Counts what an operation had to skip, and keeps the first descriptions. Thread-safe. */
public final class Problems {
  private static final int MAX_DESCRIPTIONS = 100;

  private final Set<String> descriptions = new LinkedHashSet<>();
  private long count;

  public synchronized void add(String description) {
    count++;
    if (descriptions.size() < MAX_DESCRIPTIONS) {
      descriptions.add(description);
    }
  }

  public synchronized void addAll(Problems other) {
    List<String> described = other.descriptions();
    described.forEach(this::add);
    count += other.count() - described.size();
  }

  public synchronized long count() {
    return count;
  }

  /** The first 100 distinct descriptions. */
  public synchronized List<String> descriptions() {
    return List.copyOf(descriptions);
  }
}
