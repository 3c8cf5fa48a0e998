package dev.staffetta.cli;

import dev.staffetta.admin.AccountImport;
import dev.staffetta.admin.AccountTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Uploads a file of accounts to a node in small, concurrent requests, so that the store stays busy
 * and each response comes quickly. Results are reported in line order.
 */
final class ImportRequests {
  /** So few that an answer comes soon, though hashing a password takes a while. */
  private static final int LINES_A_REQUEST = 100;

  private static final int AT_A_TIME = 8;

  private final AdminClient client;
  private final boolean makesDomains;
  private final AccountTable table = new AccountTable(true);
  private final Deque<Sent> underWay = new ArrayDeque<>();
  private long read;
  private long added;
  private long present;
  private long failed;

  ImportRequests(AdminClient client, boolean makesDomains) {
    this.client = client;
    this.makesDomains = makesDomains;
  }

  /**
   * Some lines on their way, as the API reads them anywhere in a file: an account, or nothing.
   *
   * @param unreadable those that need not be sent
   */
  private record Part(List<String> lines, List<AccountImport.Failure> unreadable) {}

  private record Sent(
      List<AccountImport.Failure> unreadable, Future<AccountImport.Result> answer) {}

  /** Sends all lines; what failed is told. */
  void send(BufferedReader csv, Consumer<AccountImport.Failure> failures)
      throws IOException, CommandFailure {
    ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);
    try {
      Part part = next(csv);
      while (!part.lines().isEmpty()) {
        List<String> lines = part.lines();
        long first = read - lines.size() + 1;
        underWay.add(
            new Sent(
                part.unreadable(),
                threads.submit(() -> client.accounts().importLines(lines, first, makesDomains))));
        if (underWay.size() == AT_A_TIME) {
          take(failures);
        }
        part = next(csv);
      }
      while (!underWay.isEmpty()) {
        take(failures);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void take(Consumer<AccountImport.Failure> failures) throws CommandFailure {
    try {
      Sent sent = underWay.remove();
      AccountImport.Result result = sent.answer().get();
      added += result.added();
      present += result.present();
      failed += result.failures().size() + sent.unreadable().size();
      Stream.concat(sent.unreadable().stream(), result.failures().stream())
          .sorted(Comparator.comparingLong(AccountImport.Failure::line))
          .forEach(failures);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandFailure failure) {
        throw failure;
      }
      throw new IllegalStateException("an import's request is broken", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("interrupted", e);
    }
  }

  private Part next(BufferedReader csv) throws IOException {
    Part part = new Part(new ArrayList<>(), new ArrayList<>());
    String line = csv.readLine();
    while (line != null) {
      read++;
      part.lines().add(sent(table.read(line, read), part.unreadable()));
      line = part.lines().size() < LINES_A_REQUEST ? csv.readLine() : null;
    }
    return part;
  }

  private String sent(AccountTable.Row row, List<AccountImport.Failure> unreadable) {
    if (row instanceof AccountTable.Row.Account account) {
      return quoted(account.address()) + "," + quoted(account.password());
    }
    if (row instanceof AccountTable.Row.Unreadable bad) {
      unreadable.add(new AccountImport.Failure(read, bad.address(), bad.error()));
    }
    return "";
  }

  private static String quoted(String field) {
    return '"' + field.replace("\"", "\"\"") + '"';
  }

  long added() {
    return added;
  }

  /** Who had an account before, and keeps it as it is. */
  long present() {
    return present;
  }

  long failed() {
    return failed;
  }
}
