package dev.staffetta.cli.client;

import dev.staffetta.admin.account.AccountBatchReader;
import dev.staffetta.admin.account.AccountImporter;
import java.util.ArrayDeque;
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
  private static final int PARALLELISM = 8;

  private final AdminClient client;
  private final boolean makesDomains;
  private final Deque<SentBatch> underWay = new ArrayDeque<>();
  private long added;
  private long present;
  private long failed;

  public AccountImportUploader(AdminClient client, boolean makesDomains) {
    this.client = client;
    this.makesDomains = makesDomains;
  }

  private record SentBatch(
      List<AccountImporter.Failure> unreadable, Future<AccountImporter.Result> answer) {}

  /** Sends all lines; what failed is told. */
  public void send(AccountBatchReader batches, Consumer<AccountImporter.Failure> failures)
      throws CommandFailedException {
    ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM);
    try {
      while (batches.hasNext()) {
        AccountBatchReader.Batch batch = batches.next();
        underWay.add(
            new SentBatch(
                batch.failures(),
                threads.submit(
                    () ->
                        client
                            .accounts()
                            .importLines(batch.csv(), batch.firstLine(), makesDomains))));
        if (underWay.size() == PARALLELISM) {
          take(failures);
        }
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
