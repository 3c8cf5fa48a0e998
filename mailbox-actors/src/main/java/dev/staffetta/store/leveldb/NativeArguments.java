package dev.staffetta.store.leveldb;

import com.kenai.jffi.MemoryIO;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Native memory for the arguments and results of C calls, freed on closing. Not thread-safe. */
final class NativeArguments implements AutoCloseable {
  private static final MemoryIO MEMORY = MemoryIO.getInstance();

  private final List<Long> allocations = new ArrayList<>(4);

  /** Returns the address of a copy of the bytes, followed by a NUL. */
  long copyOf(byte[] bytes) {
    long address = allocate(bytes.length + 1L);
    MEMORY.putByteArray(address, bytes, 0, bytes.length);
    MEMORY.putByte(address + bytes.length, (byte) 0);
    return address;
  }

  /** Returns the address of a new 64-bit variable. */
  long variable(long value) {
    long address = allocate(Long.BYTES);
    MEMORY.putLong(address, value);
    return address;
  }

  static long valueOf(long variable) {
    return MEMORY.getLong(variable);
  }

  static void reset(long variable) {
    MEMORY.putLong(variable, 0);
  }

  static byte[] bytesAt(long address, long length) {
    byte[] bytes = new byte[Math.toIntExact(length)];
    MEMORY.getByteArray(address, bytes, 0, bytes.length);
    return bytes;
  }

  static String stringAt(long address) {
    return new String(MEMORY.getZeroTerminatedByteArray(address), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    allocations.forEach(MEMORY::freeMemory);
    allocations.clear();
  }

  private long allocate(long size) {
    long address = MEMORY.allocateMemory(size, false);
    if (address == 0) {
      throw new OutOfMemoryError("cannot allocate " + size + " bytes of native memory");
    }
    allocations.add(address);
    return address;
  }
}
