package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

/**
 * Compares opening a shared folder with opening an own one. The owner and the reader take turns on
 * the same mailbox through the same node, so that both see the same compiled code and noise.
 */
record SharedFolderBenchmark(TargetServer target, BiConsumer<String, String> print) {
  void run(int messages, Duration warmUp, Duration duration)
      throws IOException, InterruptedException, ExecutionException {
    String owner = target.accounts().get(0);
    String reader = target.accounts().get(1);
    String shared = "\"Other Users/" + owner + "/INBOX\"";
    ImapLoad.fill(target, owner, messages, 8);
    try (ImapClient owners = ImapLoad.connect(target, owner, 0);
        ImapClient readers = ImapLoad.connect(target, reader, 0)) {
      owners.ok("SETACL INBOX " + reader + " lrswite");
      String page = "FETCH " + Math.max(1, messages - 49) + ":* (FLAGS ENVELOPE)";
      for (List<String> then : List.of(List.<String>of(), List.of(page))) {
        Side own = new Side(owners, "INBOX", then);
        Side other = new Side(readers, shared, then);
        compare(own, other, warmUp);
        print.accept(
            then.isEmpty() ? "SELECT, " + messages + " messages" : "SELECT and 50 envelopes",
            compare(own, other, duration));
      }
      long before = System.nanoTime();
      readers.ok("COPY 1:* INBOX");
      print.accept(
          "COPY of " + messages + " to another account",
          (System.nanoTime() - before) / 1_000_000 + " ms");
    }
  }

  private record Side(ImapClient client, String mailbox, List<String> then) {
    long openNanos() throws IOException {
      long before = System.nanoTime();
      client.ok("SELECT " + mailbox);
      for (String command : then) {
        client.ok(command);
      }
      return System.nanoTime() - before;
    }
  }

  private static String compare(Side own, Side shared, Duration duration) throws IOException {
    List<Long> owns = new ArrayList<>();
    List<Long> shareds = new ArrayList<>();
    long end = System.nanoTime() + duration.toNanos();
    do {
      owns.add(own.openNanos());
      shareds.add(shared.openNanos());
    } while (System.nanoTime() - end < 0);
    return String.format(
        Locale.ROOT,
        "p50 own %.2f ms, shared %.2f ms, ratio %.2f (%d each)",
        medianMillis(owns),
        medianMillis(shareds),
        medianMillis(shareds) / medianMillis(owns),
        owns.size());
  }

  private static double medianMillis(List<Long> nanos) {
    return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1e6;
  }
}
