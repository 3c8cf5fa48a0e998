package dev.staffetta.node;

import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The domain that a server started without settings gets, so that there is something to try.
 *
 * <p>A marker file in the data directory says that the domain and its first accounts are still to
 * be created. Every node creates the domain before it opens a port, so that a client that waits for
 * the port finds it.
 */
public final class DemoDomain {
  public static final String NAME = "example.com";

  private static final String EXPECTED = "first-accounts-to-be-made";

  private static final Logger LOG = LoggerFactory.getLogger(DemoDomain.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(300);

  private DemoDomain() {}

  /** Notes that a new data directory is to get it. */
  public static void markPending(Path data) throws IOException {
    Files.createDirectories(data);
    Files.writeString(data.resolve(EXPECTED), "");
  }

  public static boolean isPending(Path data) {
    return Files.exists(data.resolve(EXPECTED));
  }

  /** Notes that it is there, with its accounts. */
  public static void markComplete(Path data) throws IOException {
    Files.deleteIfExists(data.resolve(EXPECTED));
  }

  /**
   * Makes it if it is expected; it may be there, made by another node. Returns when it is there,
   * however long that takes: nodes that start together, or a slow disk, may not take a write yet.
   *
   * @param over completes when nobody waits for it any more
   */
  static void createIfPending(Path data, Directory directory, CompletableFuture<?> over)
      throws NodeStartException, InterruptedException {
    while (isPending(data) && !over.isDone()) {
      try {
        CompletableFuture.anyOf(over, directory.addDomain(NAME).toCompletableFuture()).get();
        return;
      } catch (ExecutionException e) {
        Refusal refusal = Refusal.of(e.getCause());
        if (refusal.code() == Refusal.Code.ALREADYEXISTS) {
          return;
        }
        if (refusal.code() != Refusal.Code.UNAVAILABLE) {
          throw new NodeStartException(
              "cannot create the domain " + NAME + ": " + refusal.getMessage(), refusal);
        }
        LOG.debug("cannot create {} yet", NAME, refusal);
      }
      pause(over);
    }
  }

  private static void pause(CompletableFuture<?> over) throws InterruptedException {
    try {
      over.get(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.trace("Retrying", e);
    }
  }
}
