package dev.staffetta.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import dev.staffetta.process.ServerProcessStats;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs every row of the comparison at a tiny scale, against a node in this process. */
@Tag("release")
class ServerComparisonTest {
  private static final int MESSAGES = 30;
  private static final int LARGE_MESSAGES = 100;

  @Test
  void everyRowRunsAndReportsALatency(@TempDir Path data) throws Exception {
    List<ComparisonRow> rows =
        ComparisonRow.named(
            List.of(), new ComparisonRow.Scale(MESSAGES, LARGE_MESSAGES, List.of(LARGE_MESSAGES)));
    List<String> lines = new ArrayList<>();
    try (ServerComparison comparison = new ServerComparison()) {
      InProcessServer server = new InProcessServer(data, rows);
      comparison.add("Staffetta", server);

      comparison.run(
          rows,
          new Procedure.Timing(Duration.ZERO, Duration.ZERO, Duration.ZERO, Procedure.ROUNDS),
          lines::add);

      assertThat(server.messagesOf(BenchmarkAccounts.NEWCOMER)).isEqualTo(MESSAGES);
      assertThat(server.messagesOf(BenchmarkAccounts.ARCHIVE)).isEqualTo(LARGE_MESSAGES);
      assertThat(server.messagesOf(BenchmarkAccounts.COLLECTORS.get(0))).isZero();
    }
    assertThat(lines).hasSize(1 + 2 * rows.size());
    for (int i = 0; i < rows.size(); i++) {
      assertThat(lines.get(1 + 2 * i)).startsWith(rows.get(i).name() + ": ");
      assertThat(lines.get(2 + 2 * i)).containsPattern("(median|p99) \\d").doesNotContain("NaN");
    }
  }

  private static final class InProcessServer implements ComparedServer {
    private static final String CHEAP_HASHES =
        "staffetta.accounts.passwords { memory = 64 KiB, passes = 1 }";

    private final TestNode node;

    InProcessServer(Path data, List<ComparisonRow> rows) throws Exception {
      node = TestNode.start(data, CHEAP_HASHES);
      List<String> accounts = new ArrayList<>(BenchmarkAccounts.warm());
      accounts.addAll(ComparisonRow.coldAccountsOf(rows));
      accounts.forEach(account -> node.addAccount(account, TestNode.PASSWORD));
    }

    int messagesOf(String account) throws IOException {
      try (ImapClient imap = ImapLoad.connect(target(), account, 0)) {
        return ImapLoad.count(imap, "INBOX");
      }
    }

    @Override
    public String compilers() throws IOException {
      return JvmDescription.of(ProcessHandle.current().pid());
    }

    @Override
    public TargetServer target() {
      return new TargetServer(
          List.of(node.port(ListenerService.SMTP)),
          List.of(node.port(ListenerService.IMAP)),
          BenchmarkAccounts.warm(),
          TestNode.PASSWORD,
          false);
    }

    @Override
    public int pop3Port() {
      return node.port(ListenerService.POP3);
    }

    @Override
    public long cpuMillis() {
      return new ServerProcessStats(List.of(ProcessHandle.current().pid())).cpuMillis();
    }

    /** Skipped: six restarts would take most of the test's time. */
    @Override
    public void restart() {}

    @Override
    public void close() {
      node.close();
    }
  }
}
