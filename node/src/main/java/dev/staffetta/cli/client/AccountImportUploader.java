package dev.staffetta.cli.client;

import dev.staffetta.admin.AccountCsvParser;
import dev.staffetta.admin.AccountImporter;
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
public final class AccountImportUploader {
  /** So few that an answer comes soon, though hashing a password takes a while. */
  private static final int LINES_PER_REQUEST = 100;

  private static final int PARALLELISM = 8;

  private final AdminClient client;
  private final boolean makesDomains;
  private final AccountCsvParser table = new AccountCsvParser(true);
  private final Deque<SentBatch> underWay = new ArrayDeque<>();
  private long read;
  private long added;
  private long present;
  private long failed;

  public AccountImportUploader(AdminClient client, boolean makesDomains) {
    this.client = client;
    this.makesDomains = makesDomains;
  }

  /**
   * Some lines on their way, as the API reads them anywhere in a file: an account, or nothing.
   *
   * @param unreadable those that need not be sent
   */
  private record Batch(List<String> lines, List<AccountImporter.Failure> unreadable) {}

  private record SentBatch(
      List<AccountImporter.Failure> unreadable, Future<AccountImporter.Result> answer) {}

  /** Sends all lines; what failed is told. */
  public void send(BufferedReader csv, Consumer<AccountImporter.Failure> failures)
      throws IOException, CommandFailedException {
    ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM);
    try {
      Batch part = next(csv);
      while (!part.lines().isEmpty()) {
        List<String> lines = part.lines();
        long first = read - lines.size() + 1;
        underWay.add(
            new SentBatch(
                part.unreadable(),
                threads.submit(() -> client.accounts().importLines(lines, first, makesDomains))));
        if (underWay.size() == PARALLELISM) {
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

  private void take(Consumer<AccountImporter.Failure> failures) throws CommandFailedException {
    try {
      SentBatch sent = underWay.remove();
      AccountImporter.Result result = sent.answer().get();
      added += result.added();
      present += result.present();
      failed += result.failures().size() + sent.unreadable().size();
      Stream.concat(sent.unreadable().stream(), result.failures().stream())
          .sorted(Comparator.comparingLong(AccountImporter.Failure::line))
          .forEach(failures);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandFailedException failure) {
        throw failure;
      }
      throw new IllegalStateException("an import request failed unexpectedly", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }

  private Batch next(BufferedReader csv) throws IOException {
    Batch part = new Batch(new ArrayList<>(), new ArrayList<>());
    String line = csv.readLine();
    while (line != null) {
      read++;
      part.lines().add(sent(table.read(line, read), part.unreadable()));
      line = part.lines().size() < LINES_PER_REQUEST ? csv.readLine() : null;
    }
    return part;
  }

  private String sent(AccountCsvParser.Row row, List<AccountImporter.Failure> unreadable) {
    if (row instanceof AccountCsvParser.Row.Account account) {
      return quoted(account.address()) + "," + quoted(account.password());
    }
    if (row instanceof AccountCsvParser.Row.Unreadable bad) {
      unreadable.add(new AccountImporter.Failure(read, bad.address(), bad.error()));
    }
    return "";
  }

  private static String quoted(String field) {
    return '"' + field.replace("\"", "\"\"") + '"';
  }

  public long added() {
    return added;
  }

  /** Who had an account before, and keeps it as it is. */
  public long present() {
    return present;
  }

  public long failed() {
    return failed;
  }
}
