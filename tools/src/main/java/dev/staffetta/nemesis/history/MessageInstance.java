package dev.staffetta.nemesis.history;

/** A message in one folder; a copy is another instance. */
public record MessageInstance(Folder folder, long uid) {
  @Override
  public String toString() {
    return folder + "#" + uid;
  }
}
