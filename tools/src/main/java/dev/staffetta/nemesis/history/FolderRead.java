package dev.staffetta.nemesis.history;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A whole folder as a session saw it. It must show everything acknowledged before it began.
 *
 * @param span from the SELECT or NOOP to the last response
 * @param uidNext if the server reported it
 * @param isFinal whether it was read after the load had stopped
 */
public record FolderRead(
    String client,
    String node,
    TimeSpan span,
    Folder folder,
    long uidValidity,
    OptionalLong uidNext,
    List<Sighting> messages,
    boolean isFinal) {
  public FolderRead {
    messages = List.copyOf(messages);
  }

  /** A message seen by the read. */
  public record Sighting(long uid, String token, Set<String> flags) {
    public Sighting {
      flags = Set.copyOf(flags);
    }
  }

  @Override
  public String toString() {
    return "read of "
        + folder
        + (isFinal ? " at rest" : "")
        + " by "
        + client
        + " at "
        + node
        + ", "
        + span;
  }
}
