package dev.staffetta.store.volume;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Deletes volume files that LevelDB no longer refers to, once no reader that began earlier is left.
 * Thread-safe.
 */
final class VolumeReaper {
  /** Keeps every volume that is referenced at the time it is taken. */
  final class Pin implements AutoCloseable {
    private final long number;

    private Pin(long number) {
      this.number = number;
    }

    @Override
    public void close() {
      synchronized (VolumeReaper.this) {
        pins.remove(number);
      }
    }
  }

  private final VolumeFiles files;
  private final NavigableSet<Long> pins = new TreeSet<>();

  /** For each dropped volume, the number of the first pin that cannot need it. */
  private final Map<Integer, Long> retired = new HashMap<>();

  private long nextPin;

  VolumeReaper(VolumeFiles files) {
    this.files = files;
  }

  synchronized Pin pin() {
    pins.add(nextPin);
    return new Pin(nextPin++);
  }

  /** LevelDB has durably dropped this volume. */
  synchronized void retire(int volume) {
    retired.put(volume, nextPin);
  }

  /** Deletes what can be deleted now; from one thread. */
  void reap() throws IOException {
    for (int volume : takeUnpinned()) {
      files.delete(volume);
    }
  }

  private synchronized List<Integer> takeUnpinned() {
    long oldest = pins.isEmpty() ? nextPin : pins.first();
    List<Integer> unpinned =
        retired.keySet().stream().filter(volume -> retired.get(volume) <= oldest).toList();
    unpinned.forEach(retired::remove);
    return unpinned;
  }
}
