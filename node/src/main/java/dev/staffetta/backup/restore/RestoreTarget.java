package dev.staffetta.backup.restore;

import dev.staffetta.backup.proto.FolderPosition;
import dev.staffetta.backup.proto.RestoreReply;
import dev.staffetta.backup.proto.RestoreStep;
import java.io.InputStream;
import java.util.function.Supplier;

/**
 * The running cluster that a partial restore writes to. Calls block, and throw a {@link Refusal}
 * with {@code UNAVAILABLE} when trying again may help.
 */
public interface RestoreTarget {

  RestoreReply apply(RestoreStep step);

  /**
   * Adds a batch of messages, as restore.proto describes it. After a failure the folder's step says
   * how far it got.
   *
   * @param batch gives the batch from its start; the caller closes it
   */
  FolderPosition append(Supplier<InputStream> batch);
}
