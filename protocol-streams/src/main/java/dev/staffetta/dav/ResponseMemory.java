package dev.staffetta.dav;

import dev.staffetta.ports.groupware.ObjectIndex;
import dev.staffetta.ports.groupware.ObjectInfo;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * Estimates the heap that one response holds if its client stops reading, and reserves it as the
 * estimate grows. Thread-safe.
 */
public final class ResponseMemory {
  /** Several stages of a response's stream each read one page ahead. */
  private static final int BUFFERED_PAGES = 6;

  private static final long BYTES_PER_OBJECT = 512;
  private static final long BYTES_PER_STRING = 48;

  private final LongConsumer reserve;
  private long largestPageBytes;
  private long bufferedBytes;

  /** {@code reserve} takes further bytes, and throws if there is no room for them. */
  public ResponseMemory(LongConsumer reserve) {
    this.reserve = reserve;
  }

  /** Counts what stays in memory until the response ends. */
  public void add(long bytes) {
    reserve.accept(bytes);
  }

  /** Counts data that passes through the response's stream. */
  public void addPage(long bytes) {
    long growth;
    synchronized (this) {
      largestPageBytes = Math.max(largestPageBytes, bytes);
      growth = Math.min(bytes, BUFFERED_PAGES * largestPageBytes - bufferedBytes);
      bufferedBytes += growth;
    }
    add(growth);
  }

  public <T> void addPage(List<T> items, ToLongFunction<T> sizeInBytes) {
    addPage(items.stream().mapToLong(sizeInBytes).sum());
  }

  /** What the stream of a long response may yet buffer, with a margin for pages that vary. */
  public synchronized long remainingBytes() {
    return BUFFERED_PAGES * largestPageBytes - bufferedBytes + largestPageBytes / 4;
  }

  public static long sizeOf(ObjectInfo object) {
    ObjectIndex index = object.index();
    return BYTES_PER_OBJECT
        + sizeOf(object.name())
        + sizeOf(index.uid())
        + index.summary().size()
        + index.addresses().stream().mapToLong(ResponseMemory::sizeOf).sum()
        + sizeOf(object.properties());
  }

  public static long sizeOf(Map<String, String> properties) {
    long bytes = 0;
    for (Map.Entry<String, String> property : properties.entrySet()) {
      bytes += sizeOf(property.getKey()) + sizeOf(property.getValue());
    }
    return bytes;
  }

  public static long sizeOf(String text) {
    return BYTES_PER_STRING + 2L * text.length();
  }
}
