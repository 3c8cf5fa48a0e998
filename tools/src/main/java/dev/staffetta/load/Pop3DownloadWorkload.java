package dev.staffetta.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Repeats a {@link Pop3Download}. Before each, the users get new mail, which is part of the
 * duration but is not measured.
 */
record Pop3DownloadWorkload(int messages, int textBytes) implements Workload {
  private static final int FILLING_CONNECTIONS = 8;

  @Override
  public Round run(ComparedServer server, Duration duration) throws Exception {
    long began = System.nanoTime();
    List<Round> downloads = new ArrayList<>();
    do {
      for (String account : BenchmarkAccounts.COLLECTORS) {
        ImapLoad.fill(
            server.target(),
            account,
            messages,
            FILLING_CONNECTIONS,
            number -> TypicalMailGenerator.numbered(number, textBytes));
      }
      downloads.add(Pop3Download.run(server, messages));
    } while (System.nanoTime() - began < duration.toNanos());
    return Round.sum(downloads);
  }
}
