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
  /** Prevents the deletion of every volume that is referenced when the pin is taken. */
  final class Pin implements AutoCloseable {
    private final long number;

    private Pin(long number) {
      this.number = number;
    }

    @Override
    public void close() {
      synchronized (VolumeReaper.this) {
        activePins.remove(number);
      }
    }
  }

  private final VolumeFiles files;
  private final NavigableSet<Long> activePins = new TreeSet<>();

  /** For each dropped volume, the number of the first pin that cannot need it. */
  private final Map<Integer, Long> retiredVolumes = new HashMap<>();

  private long nextPinNumber;

  VolumeReaper(VolumeFiles files) {
    this.files = files;
  }

  synchronized Pin pin() {
    activePins.add(nextPinNumber);
    return new Pin(nextPinNumber++);
  }

  /** Schedules the deletion of a volume that LevelDB has durably dropped. */
  synchronized void retire(int volume) {
    retiredVolumes.put(volume, nextPinNumber);
  }

  /** Deletes the retired volumes that no pin holds. Call it from one thread only. */
  void reap() throws IOException {
    for (int volume : takeUnpinned()) {
      files.delete(volume);
    }
  }

  synchronized boolean hasRetiredVolumes() {
    return !retiredVolumes.isEmpty();
  }

  private synchronized List<Integer> takeUnpinned() {
    long oldest = activePins.isEmpty() ? nextPinNumber : activePins.first();
    List<Integer> unpinned =
        retiredVolumes.keySet().stream()
            .filter(volume -> retiredVolumes.get(volume) <= oldest)
            .toList();
    unpinned.forEach(retiredVolumes::remove);
    return unpinned;
  }
}
