package dev.staffetta.load.network;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes to a stream after a delay, in order and without limiting throughput, like a long cable.
 * One thread feeds it.
 */
public final class DelayLine {
  private static final int MAX_PACKETS = 1_024;

  /** Linux wakes a sleeping thread this much later than it asked (PR_SET_TIMERSLACK). */
  private static final long TIMER_SLACK_NANOS = 50_000;

  /** An empty packet marks the end of the stream. */
  private record Packet(ByteBuffer bytes, long dueNanos) {}

  private final BlockingQueue<Packet> packets = new ArrayBlockingQueue<>(MAX_PACKETS);
  private final Thread writer;
  private volatile boolean isBroken;

  public DelayLine(OutputStream out) {
    writer = new Thread(() -> deliver(out), "delay-line");
    writer.setDaemon(true);
    writer.start();
  }

  public void write(byte[] bytes, Duration delay) throws IOException, InterruptedException {
    if (isBroken) {
      throw new IOException("the far end has closed the connection");
    }
    packets.put(new Packet(ByteBuffer.wrap(bytes), System.nanoTime() + delay.toNanos()));
  }

  /** Waits until everything is written, and ends the thread. */
  public void finish() {
    try {
      packets.put(new Packet(ByteBuffer.allocate(0), 0));
      writer.join();
    } catch (InterruptedException e) {
      writer.interrupt();
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for a time of {@link System#nanoTime}. Sleeping would round up to milliseconds. */
  static void waitUntil(long dueNanos) throws InterruptedException {
    long wakeNanos = dueNanos - TIMER_SLACK_NANOS;
    while (wakeNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(wakeNanos - System.nanoTime());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  private void deliver(OutputStream out) {
    try {
      for (Packet next = packets.take(); next.bytes().hasRemaining(); next = packets.take()) {
        waitUntil(next.dueNanos());
        try {
          out.write(next.bytes().array());
        } catch (IOException closed) {
          isBroken = true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
