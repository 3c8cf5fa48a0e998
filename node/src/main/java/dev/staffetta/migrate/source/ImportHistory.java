package dev.staffetta.migrate.source;

import java.io.IOException;
import java.util.Map;
import java.util.Set;

/** What earlier imports added to an account, for a source whose messages change folders. */
public interface ImportHistory {
  /** The fingerprints of imported messages, by the name of the folder that got them. */
  Map<String, Set<Long>> fingerprints() throws IOException;
}
