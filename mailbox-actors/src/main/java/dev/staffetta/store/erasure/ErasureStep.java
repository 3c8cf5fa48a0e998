package dev.staffetta.store.erasure;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One step of an erasure. A feature needs its own only for what deleting the owner's keys cannot
 * do, such as releasing contents or changing a row of another owner.
 *
 * @param name for the log
 * @param action is repeated after a failure, and may run on two nodes at once; see {@link
 *     ErasureRun}
 * @param onlyWaits whether it fails until other work has ended; such steps run last, and a retry
 *     does not repeat the others
 */
public record ErasureStep(
    String name, Function<ErasureRun, CompletionStage<?>> action, boolean onlyWaits) {
  /** Deletes the keys with the policy {@code DELETE} that are in the owner's partition. */
  public static final ErasureStep OWN_KEYS = new ErasureStep("keys", KeyEraser::deleteOwnKeys);

  /** Deletes those that are in partition 0, whichever partition the owner has. */
  public static final ErasureStep CLUSTER_KEYS =
      new ErasureStep("cluster indexes", KeyEraser::deleteClusterKeys);

  public ErasureStep(String name, Function<ErasureRun, CompletionStage<?>> action) {
    this(name, action, false);
  }

  /** This step as one that {@link #onlyWaits}. */
  public ErasureStep asWait() {
    return new ErasureStep(name, action, true);
  }
}
