package dev.staffetta.load;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.process.ServerProcessStats;
import dev.staffetta.store.disk.ReplicaDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Fills one node with realistic mail, kills it, and expunges half of the mail. */
final class StoreFillBenchmark {
  private static final long GIGABYTE = 1_000_000_000;
  private static final String PASSWORD = "secret-of-the-load";
  private static final Duration FREEING_TIMEOUT = Duration.ofMinutes(3);

  private final Path directory;
  private final String javaOptions;
  private final BiConsumer<String, String> out;

  StoreFillBenchmark(Path directory, String javaOptions, BiConsumer<String, String> out) {
    this.directory = directory;
    this.javaOptions = javaOptions;
    this.out = out;
  }

  void run(int gigabytes) throws Exception {
    Path data = directory.resolve("current");
    try (ServerProcess node = new ServerProcess(data, javaOptions)) {
      TargetServer target = prepare(node, data);
      Duration emptyStart = restart(node);
      long emptyHeap = node.liveHeapBytes();
      fill(node, target, gigabytes);
      // For the last row; without grace time and retention it starts with the expunge.
      Files.writeString(
          data.resolve(node.name() + ".conf"),
          "staffetta.store.contents.grace = 0s\nstaffetta.mailboxes.undelete.retention = 0\n",
          StandardOpenOption.APPEND);
      Duration fullStart = restart(node);
      print(
          "start after kill -9, full / empty",
          "%d / %d ms, %.2f times; live heap %d / %d MB",
          fullStart.toMillis(),
          emptyStart.toMillis(),
          (double) fullStart.toMillis() / emptyStart.toMillis(),
          node.liveHeapBytes() >> 20,
          emptyHeap >> 20);
      expungeHalf(target, data);
      sendToMany(node, target);
    } finally {
      ReplicaDirectory.delete(data.resolve("node1"));
    }
  }

  static TargetServer prepare(ServerProcess node, Path data)
      throws IOException, InterruptedException {
    TargetServer target =
        new TargetServer(
            List.of(node.ports().smtp()),
            List.of(node.ports().imap()),
            TargetServer.numbered(100),
            PASSWORD,
            false);
    node.start();
    node.administer("", "domain", "add", "example.com");
    node.administer("", "account", "import", target.accountsFile(data).toString());
    return target;
  }

  private static Duration restart(ServerProcess node) throws IOException, InterruptedException {
    node.kill();
    long before = System.nanoTime();
    node.start();
    return Duration.ofNanos(System.nanoTime() - before);
  }

  private void fill(ServerProcess node, TargetServer target, int gigabytes) throws Exception {
    ServerProcessStats process = new ServerProcessStats(List.of(node.pid()));
    long deviceBefore = deviceBytesWritten();
    long cpuBefore = process.cpuMillis();
    long begin = System.nanoTime();
    long bytes = 0;
    List<String> rates = new ArrayList<>();
    for (int i = 0; i < gigabytes; i++) {
      long before = System.nanoTime();
      long sent = RealisticSmtpLoad.send(target, GIGABYTE, i);
      rates.add(Long.toString(Math.round(sent * 1e3 / (System.nanoTime() - before))));
      bytes += sent;
    }
    print(
        gigabytes + " GB",
        "%.1f MB/s, %.1f s of CPU a GB, %.2f bytes to the device per byte",
        bytes * 1e3 / (System.nanoTime() - begin),
        (process.cpuMillis() - cpuBefore) / 1e3 / bytes * GIGABYTE,
        (deviceBytesWritten() - deviceBefore) / (double) bytes);
    print("  MB/s of each GB", "%s", String.join(" ", rates));
  }

  /** Bytes written to the data device by all processes, after a sync. */
  private long deviceBytesWritten() throws IOException, InterruptedException {
    new ProcessBuilder("sync").start().waitFor();
    long device = (Long) Files.getAttribute(directory, "unix:dev");
    Path stat =
        Path.of(
            "/sys/dev/block",
            ((device >> 8) & 0xFFF) + ":" + ((device & 0xFF) | ((device >> 12) & 0xFFFFF00)),
            "stat");
    // The seventh field counts sectors of 512 bytes. A file system in memory has no such file.
    return Files.exists(stat)
        ? 512 * Long.parseLong(Files.readString(stat).strip().split(" +", -1)[6])
        : 0;
  }

  private void expungeHalf(TargetServer target, Path data)
      throws IOException, InterruptedException {
    long before = storeBytes(data);
    for (String account : target.accounts()) {
      try (ImapClient imap = new ImapClient(target.imap(0), Duration.ofMinutes(2))) {
        imap.login(account, PASSWORD);
        int messages =
            imap.ok("SELECT INBOX").untagged().stream()
                .filter(line -> line.endsWith(" EXISTS"))
                .mapToInt(line -> Integer.parseInt(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
        for (int first = 1; first <= messages; first += 1_000) {
          int end = Math.min(messages + 1, first + 1_000);
          String odd =
              IntStream.iterate(first, i -> i < end, i -> i + 2)
                  .mapToObj(Integer::toString)
                  .collect(Collectors.joining(","));
          imap.ok("STORE " + odd + " +FLAGS.SILENT (\\Deleted)");
        }
        imap.ok("EXPUNGE");
      }
    }
    long begin = System.nanoTime();
    double freed = 0;
    while (freed < 0.8 && System.nanoTime() - begin < FREEING_TIMEOUT.toNanos()) {
      Thread.sleep(1_000);
      freed = (before - storeBytes(data)) / (before / 2.0);
    }
    print(
        "every second message expunged",
        "%.0f %% of half of %d MB is free after %d s",
        100 * freed,
        before / 1_000_000,
        (System.nanoTime() - begin) / 1_000_000_000);
  }

  private static long storeBytes(Path data) {
    return sizeOf(data.resolve("node1/store").toFile());
  }

  /** Files come and go meanwhile. */
  private static long sizeOf(File file) {
    return file.isFile()
        ? file.length()
        : Stream.ofNullable(file.listFiles())
            .flatMap(Arrays::stream)
            .mapToLong(StoreFillBenchmark::sizeOf)
            .sum();
  }

  private void sendToMany(ServerProcess node, TargetServer target) throws IOException {
    byte[] message = RealisticMail.message(new Random(1), 25_000_000);
    double before = node.metric("staffetta_store_applied_bytes_total");
    try (SmtpClient smtp = new SmtpClient(target.smtp(0), Duration.ofMinutes(2))) {
      smtp.send("load@client.example.net", target.accounts(), message);
    }
    double logged = node.metric("staffetta_store_applied_bytes_total") - before;
    print(
        "25 MB to 100 recipients in %.0f partitions"
            .formatted(node.metric("staffetta_store_replicas")),
        "%.0f MB of log, %.1f copies",
        logged / 1e6,
        logged / message.length);
  }

  @FormatMethod
  private void print(String what, @FormatString String format, Object... values) {
    out.accept(what, String.format(Locale.ROOT, format, values));
  }
}
