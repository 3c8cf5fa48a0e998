package dev.staffetta.node;

import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Refusal;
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
public final class FirstDomain {
  public static final String NAME = "example.com";

  private static final String EXPECTED = "first-accounts-to-be-made";

  private static final Logger LOG = LoggerFactory.getLogger(FirstDomain.class);
  private static final Duration AGAIN = Duration.ofMillis(300);

  private FirstDomain() {}

  /** Notes that a new data directory is to get it. */
  public static void expect(Path data) throws IOException {
    Files.createDirectories(data);
    Files.writeString(data.resolve(EXPECTED), "");
  }

  public static boolean isExpected(Path data) {
    return Files.exists(data.resolve(EXPECTED));
  }

  /** Notes that it is there, with its accounts. */
  public static void isComplete(Path data) throws IOException {
    Files.deleteIfExists(data.resolve(EXPECTED));
  }

  /**
   * Makes it if it is expected; it may be there, made by another node. Returns when it is there,
   * however long that takes: nodes that start together, or a slow disk, may not take a write yet.
   *
   * @param over completes when nobody waits for it any more
   */
  static void createIfExpected(Path data, Directory directory, CompletableFuture<?> over)
      throws StartFailure, InterruptedException {
    while (isExpected(data) && !over.isDone()) {
      try {
        CompletableFuture.anyOf(over, directory.addDomain(NAME).toCompletableFuture()).get();
        return;
      } catch (ExecutionException e) {
        Refusal refusal = Refusal.of(e.getCause());
        if (refusal.code() == Refusal.Code.ALREADYEXISTS) {
          return;
        }
        if (refusal.code() != Refusal.Code.UNAVAILABLE) {
          throw new StartFailure(
              "cannot make the domain " + NAME + ": " + refusal.getMessage(), refusal);
        }
        LOG.debug("{} cannot be made yet", NAME, refusal);
      }
      pause(over);
    }
  }

  private static void pause(CompletableFuture<?> over) throws InterruptedException {
    try {
      over.get(AGAIN.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.trace("Once more", e);
    }
  }
}
