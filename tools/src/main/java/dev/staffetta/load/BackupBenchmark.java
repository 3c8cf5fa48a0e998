package dev.staffetta.load;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.process.CliProcess;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.store.disk.ReplicaDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Fills one node with realistic mail, and measures backup, restore and import as ratios. */
final class BackupBenchmark {
  private static final int IMPORTED_ACCOUNTS = 20;
  private static final Pattern HEAP_AFTER_COLLECTION = Pattern.compile("->(\\d+)M\\(");

  private final Path directory;
  private final Path data;
  private final String javaOptions;
  private final BiConsumer<String, String> out;

  BackupBenchmark(Path directory, String javaOptions, BiConsumer<String, String> out) {
    this.directory = directory.resolve("backup-benchmark");
    this.data = this.directory.resolve("data");
    this.javaOptions = javaOptions;
    this.out = out;
  }

  /** Needs about two and a half times that much disk space. */
  void run(double gigabytes) throws Exception {
    long bytes = (long) (gigabytes * 1e9);
    try (ServerProcess node = new ServerProcess(data, javaOptions)) {
      TargetServer target = StoreFillBenchmark.prepare(node, data);
      RealisticSmtpLoad.send(target, bytes / 10, 0);
      backUp(node, "small");
      long smallHeap = commandHeapMegabytes();
      long smallNodeHeap = node.liveHeapBytes() >> 20;
      delete("small");
      long begin = System.nanoTime();
      double smtpRate = RealisticSmtpLoad.send(target, bytes - bytes / 10, 1) / secondsSince(begin);
      print("SMTP delivery", "%.1f GB at %.1f MB/s", gigabytes, smtpRate / 1e6);

      double tar = tarSeconds();
      double full = backUp(node, "backups");
      print(
          "backup against tar | zstd",
          "%.2f times as fast (goal 0.5): %.1f s against %.1f s",
          tar / full,
          full,
          tar);
      print(
          "heap after GC, all mail / a tenth",
          "command %d / %d MB, node %d / %d MB",
          commandHeapMegabytes(),
          smallHeap,
          node.liveHeapBytes() >> 20,
          smallNodeHeap);
      RealisticSmtpLoad.send(target, bytes / 100, 2);
      sync();
      double incremental = backUp(node, "backups");
      print(
          "incremental run after 1 % more",
          "%.1f %% of the time (goal 5): %.1f s", 100 * incremental / full, incremental);
      double restore =
          seconds(
              arguments(
                  "backups",
                  List.of("restore"),
                  List.of("--data", directory.resolve("restored").toString())));
      print(
          "restore against backup",
          "%.2f times as fast (goal 0.5): %.1f s, heap %d MB",
          full / restore,
          restore,
          commandHeapMegabytes());
      delete("restored");
      delete("backups");

      measureImport(node, target, Math.min(bytes, Math.max(bytes / 5, 200_000_000)), smtpRate);
      measureDelivery(
          node, target, Duration.ofSeconds(Math.max(4, Math.min(20, Math.round(2 * gigabytes)))));
    } finally {
      ReplicaDirectory.delete(directory);
    }
  }

  /** Includes the sync, as a backup does. */
  private double tarSeconds() throws IOException, InterruptedException {
    sync();
    long begin = System.nanoTime();
    // Exit code 1 of tar only says that a file changed meanwhile.
    shell("tar -cf - data 2>/dev/null | zstd -q -o data.tar.zst && sync data.tar.zst");
    double seconds = secondsSince(begin);
    Files.delete(directory.resolve("data.tar.zst"));
    return seconds;
  }

  private void measureImport(ServerProcess node, TargetServer target, long bytes, double smtpRate)
      throws Exception {
    Random random = new Random(3);
    List<String> rows = new ArrayList<>();
    long written = 0;
    for (String account : target.accounts().subList(0, IMPORTED_ACCOUNTS)) {
      Path maildir = directory.resolve("maildirs").resolve(account);
      for (String part : List.of("cur", "new", "tmp")) {
        Files.createDirectories(maildir.resolve(part));
      }
      rows.add(account + "," + maildir);
      for (int number = 0; written < bytes * rows.size() / IMPORTED_ACCOUNTS; number++) {
        byte[] message = RealisticMail.message(random, RealisticMail.size(random));
        Files.write(
            maildir.resolve("cur/" + (1_700_000_000 + number) + ".M" + number + ".host:2,S"),
            message);
        written += message.length;
      }
    }
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "import",
                "maildir",
                "--csv",
                Files.write(directory.resolve("import.csv"), rows).toString()));
    arguments.addAll(CliProcess.at(node));
    sync();
    double rate = written / seconds(arguments);
    print(
        "import against SMTP delivery",
        "%.2f times as fast (goal 1): %d MB at %.1f MB/s",
        rate / smtpRate,
        written / 1_000_000,
        rate / 1e6);
    delete("maildirs");
  }

  /** Delivery at full speed before, during and after a first backup. */
  private void measureDelivery(ServerProcess node, TargetServer target, Duration time)
      throws Exception {
    Callable<Boolean> rest =
        () -> {
          Thread.sleep(time.toMillis() / 2);
          return true;
        };
    double before = deliveriesPerSecond(target, rest);
    double during;
    try (CliProcess backup =
        start(arguments("concurrent", List.of("backup", "create"), CliProcess.at(node)))) {
      during =
          deliveriesPerSecond(target, () -> backup.endsWithin(time) && backup.await().isZero());
    }
    double normal = (before + deliveriesPerSecond(target, rest)) / 2;
    print(
        "delivery during a backup",
        "%.2f of normal (goal 0.7): %.0f against %.0f messages/s",
        during / normal,
        during,
        normal);
  }

  private static double deliveriesPerSecond(TargetServer target, Callable<Boolean> meanwhile)
      throws Exception {
    long begin = System.nanoTime();
    try (RealisticSmtpLoad load =
        new RealisticSmtpLoad(target, 20, Long.MAX_VALUE, Double.POSITIVE_INFINITY, 4)) {
      meanwhile.call();
      return load.stop().count() / secondsSince(begin);
    }
  }

  private double backUp(ServerProcess node, String destination)
      throws IOException, InterruptedException {
    return seconds(arguments(destination, List.of("backup", "create"), CliProcess.at(node)));
  }

  private List<String> arguments(String destination, List<String> command, List<String> more) {
    List<String> place =
        List.of(
            directory.resolve(destination).toString(),
            "--key-file",
            directory.resolve("key").toString());
    return Stream.of(command, place, more).flatMap(List::stream).toList();
  }

  private double seconds(List<String> arguments) throws IOException, InterruptedException {
    try (CliProcess command = start(arguments)) {
      return command.await().toMillis() / 1e3;
    }
  }

  private CliProcess start(List<String> arguments) throws IOException {
    return new CliProcess(
        directory.resolve("command.log"),
        "-Xlog:gc:file=" + directory.resolve("gc.log") + "::filecount=0",
        arguments);
  }

  /** The last command's peak heap use after a collection, old-generation garbage included. */
  private long commandHeapMegabytes() throws IOException {
    return HEAP_AFTER_COLLECTION
        .matcher(Files.readString(directory.resolve("gc.log")))
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .max()
        .orElse(0);
  }

  private void sync() throws IOException, InterruptedException {
    shell("sync");
  }

  private void shell(String command) throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", command)
            .directory(directory.toFile())
            .inheritIO()
            .start()
            .waitFor()
        != 0) {
      throw new IOException("failed: " + command);
    }
  }

  private void delete(String name) throws IOException {
    ReplicaDirectory.delete(directory.resolve(name));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  @FormatMethod
  private void print(String what, @FormatString String format, Object... values) {
    out.accept(what, String.format(Locale.ROOT, format, values));
  }
}
