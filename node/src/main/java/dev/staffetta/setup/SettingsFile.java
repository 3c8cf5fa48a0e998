package dev.staffetta.setup;

import dev.staffetta.cluster.FoundingPolicy;
import dev.staffetta.config.InvalidSettingsException;
import dev.staffetta.config.Settings;
import dev.staffetta.config.SettingsLoader;
import dev.staffetta.listen.OwnerOnlyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A node's settings files: one that the operator may edit, and next to it {@code setup.conf}, which
 * the first includes and which holds the choices made at setup. Both are written once.
 */
public final class SettingsFile {
  /** Beside the operator's file. */
  public static final String SETUP_FILE = "setup.conf";

  private static final Pattern INCLUDES =
      Pattern.compile("(?m)^\\s*include\\b.*\\b" + Pattern.quote(SETUP_FILE) + "\\b");

  private final Path file;

  /**
   * @param file the operator's
   */
  public SettingsFile(Path file) {
    this.file = file.toAbsolutePath().normalize();
  }

  public Path path() {
    return file;
  }

  private Path chosen() {
    return file.resolveSibling(SETUP_FILE);
  }

  /** Whether the node was made before. */
  public boolean exists() {
    return Files.exists(chosen());
  }

  /** Fails where the operator's file is there and knows nothing of the other one. */
  public void requireUsable() throws SetupException {
    Path directory = file.getParent();
    OwnerOnlyFile.deleteStaleTempFiles(file);
    OwnerOnlyFile.deleteStaleTempFiles(chosen());
    if (Files.isDirectory(directory) && !Files.isExecutable(directory)) {
      throw new SetupException(
          "cannot read the directory "
              + directory
              + "; run the command again as root, or choose another place with --config");
    }
    try {
      if (Files.exists(file) && !INCLUDES.matcher(Files.readString(file)).find()) {
        throw new SetupException(
            file
                + " exists and would ignore the new settings: add the line 'include \""
                + SETUP_FILE
                + "\"' at its beginning, or name another file with --config");
      }
    } catch (IOException e) {
      throw new SetupException("cannot read " + file + ": " + FailureDescription.of(e), e);
    }
  }

  /**
   * Writes what was chosen, unless somebody was quicker, whose choice counts. What no node would
   * start with is told, and not written.
   */
  public void write(NodeSetupOptions choices) throws SetupException {
    requireUsable();
    requireValid(choices);
    try {
      if (!Files.exists(file)) {
        OwnerOnlyFile.createIfMissing(
            file,
            "# Settings of this node; conf/reference.conf explains all there are.\n"
                // Who starts a node before setting up has ended hears of it.
                + "include required(\""
                + SETUP_FILE
                + "\")\n");
      }
      permitFounding(choices);
      OwnerOnlyFile.createIfMissing(chosen(), choices.text());
    } catch (IOException e) {
      throw new SetupException(
          "cannot write to %s: %s; fix that or choose another place with --config"
              .formatted(file.getParent(), FailureDescription.of(e)),
          e);
    }
  }

  /** Before the settings, so that a setup that is interrupted can be finished. */
  private static void permitFounding(NodeSetupOptions choices) throws SetupException {
    Path permit = choices.data().resolve(FoundingPolicy.PERMIT);
    try {
      if (choices.seeds().isEmpty()) {
        OwnerOnlyFile.createIfMissing(
            permit, "The next start founds a cluster and deletes this.\n");
      } else {
        Files.deleteIfExists(permit);
      }
    } catch (IOException e) {
      throw new SetupException(
          "cannot write to %s: %s; fix that or choose another place with --data"
              .formatted(choices.data(), FailureDescription.of(e)),
          e);
    }
  }

  private static void requireValid(NodeSetupOptions choices) throws SetupException {
    try {
      SettingsLoader.parse(choices.text());
    } catch (InvalidSettingsException e) {
      throw new SetupException(
          "these settings would not be valid; nothing was written. Correct the options:\n"
              + e.getMessage(),
          e);
    }
  }

  /** All settings of the node. */
  public Settings load() throws SetupException {
    try {
      return SettingsLoader.load(file);
    } catch (InvalidSettingsException e) {
      throw new SetupException("the settings are not valid; correct them:\n" + e.getMessage(), e);
    }
  }
}
