package dev.staffetta.load;

import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends realistic mail to a server's accounts in the background, until it is closed or has sent
 * enough.
 */
final class RealisticSmtpLoad implements AutoCloseable {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(2);

  private final AtomicLong offeredBytes = new AtomicLong();
  private final AtomicLong acceptedBytes = new AtomicLong();
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private final long startNanos = System.nanoTime();
  private final List<Future<Latencies>> senders = new ArrayList<>();
  private final ExecutorService threads;

  /**
   * Starts it.
   *
   * @param bytesPerSecond infinite: as fast as the server takes it
   * @param seed the same one gives the same messages
   */
  RealisticSmtpLoad(
      TargetServer target, int connections, long maxBytes, double bytesPerSecond, long seed) {
    this.threads = Executors.newFixedThreadPool(connections);
    for (int i = 0; i < connections; i++) {
      int port = target.smtp(i);
      Random random = new Random(new Random(seed).nextLong() + 1_000_003L * i);
      senders.add(
          threads.submit(() -> send(port, target.accounts(), random, maxBytes, bytesPerSecond)));
    }
  }

  /** Sends about this many bytes at full speed, and returns the exact number. */
  static long send(TargetServer target, long bytes, long seed)
      throws InterruptedException, ExecutionException {
    try (RealisticSmtpLoad load =
        new RealisticSmtpLoad(target, 20, bytes, Double.POSITIVE_INFINITY, seed)) {
      load.await();
      return load.acceptedBytes.get();
    }
  }

  private Latencies send(
      int port, List<String> accounts, Random random, long maxBytes, double bytesPerSecond)
      throws IOException, InterruptedException {
    Latencies latencies = new Latencies();
    while (goesOn(maxBytes)) {
      try (SmtpClient smtp = new SmtpClient(port, REPLY_TIMEOUT)) {
        for (int i = 0; i < 500 && goesOn(maxBytes); i++) {
          List<ByteBuffer> message = RealisticMail.messageParts(random, RealisticMail.size(random));
          long bytes = MailSource.sizeInBytes(message);
          long due = startNanos + (long) (offeredBytes.getAndAdd(bytes) * 1e9 / bytesPerSecond);
          TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
          long before = System.nanoTime();
          smtp.begin(
              "load@client.example.net", List.of(accounts.get(random.nextInt(accounts.size()))));
          smtp.end(message);
          latencies.add(System.nanoTime() - before);
          acceptedBytes.addAndGet(bytes);
        }
      }
    }
    return latencies;
  }

  private boolean goesOn(long maxBytes) {
    return !isStopped.get() && offeredBytes.get() < maxBytes;
  }

  /** Stops it, and returns how long the deliveries took. */
  Latencies stop() throws InterruptedException, ExecutionException {
    isStopped.set(true);
    return await();
  }

  private Latencies await() throws InterruptedException, ExecutionException {
    Latencies all = new Latencies();
    for (Future<Latencies> sender : senders) {
      all.addAll(sender.get());
    }
    return all;
  }

  @Override
  public void close() {
    isStopped.set(true);
    threads.shutdownNow();
  }
}
