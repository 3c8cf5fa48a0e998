package dev.staffetta.migrate;

import java.util.List;
import java.util.Optional;

/**
 * A message that has changed at its source since it was imported.
 *
 * @param uid its UID in the folder on this server
 * @param flagsBefore the source's flags at the last import; only the difference is applied, so that
 *     local changes are kept
 * @param now the message's current state; empty if it was expunged
 */
public record MessageChange(long uid, List<String> flagsBefore, Optional<MessageInfo> now) {
  public MessageChange {
    flagsBefore = flagsBefore == null ? List.of() : List.copyOf(flagsBefore);
    if (uid < 1 || uid > FolderInfo.MAX_UID) {
      throw new IllegalArgumentException("a UID must fit 32 bits");
    }
  }
}
