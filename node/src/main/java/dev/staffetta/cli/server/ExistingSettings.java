package dev.staffetta.cli.server;

import dev.staffetta.config.ClusterSettings;
import dev.staffetta.config.NodeAddress;
import dev.staffetta.config.Settings;
import dev.staffetta.setup.SettingsFile;
import dev.staffetta.setup.SetupException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings that already exist when {@code staffetta setup} runs. Setup writes them only once,
 * so an option that contradicts them is never ignored: it is rejected, with instructions for making
 * the change.
 */
public final class ExistingSettings {
  /** Beside the data, unless something else is said. */
  private static final String DEFAULT_FILE = "staffetta.conf";

  private final SettingsFile file;
  private final Settings settings;

  ExistingSettings(SettingsFile file) throws SetupException {
    this.file = file;
    this.settings = file.load();
  }

  Settings settings() {
    return settings;
  }

  /**
   * Says so where the data is of a node that {@code staffetta setup} made here, and its settings
   * are passed over: it is another server then to all who know it.
   */
  public static void warnIfIgnored(Path data, PrintWriter err) {
    SettingsFile file =
        new SettingsFile(
            Optional.ofNullable(System.getenv("STAFFETTA_CONFIG"))
                .map(Path::of)
                .orElseGet(() -> data.toAbsolutePath().resolveSibling(DEFAULT_FILE)));
    try {
      if (file.exists() && isSame(file.load().node().dataDirectory(), data)) {
        err.printf(
            "staffetta: %s belongs to the node created by 'staffetta setup', but is starting"
                + " without its settings; to use them, run: %s%n",
            data.toAbsolutePath().normalize(), DomainProvisioner.startCommand(file));
        err.flush();
      }
    } catch (SetupException e) {
      // A file that cannot be read is nobody's settings here.
    }
  }

  private static boolean isSame(Path one, Path other) {
    return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
  }

  /** Whether the node founded its cluster, and did not join that of others. */
  static boolean isFounder(Settings settings) {
    ClusterSettings.Actors actors = settings.cluster().actors();
    NodeAddress own = new NodeAddress(actors.host(), Math.max(1, actors.port()));
    List<NodeAddress> seeds = settings.cluster().seedNodes();
    return seeds.isEmpty() || seeds.get(0).equals(own);
  }

  /**
   * Of something that may change while the node lives.
   *
   * @param given by the option, as the settings would have it; empty: it was not used
   * @param there in the settings, in the same form
   */
  ExistingSettings require(String option, String key, Optional<String> given, String there)
      throws SetupException {
    if (given.isPresent() && !given.get().equals(there)) {
      throw new SetupException(
          ("%s does not change existing settings; add the line 'staffetta.%s = %s' at the"
                  + " end of %s, restart the node, and run this command without the option")
              .formatted(option, key, given.get(), file.path()));
    }
    return this;
  }

  /** Of something that data and other nodes rely on. */
  ExistingSettings requireFixed(String option, Optional<String> given, String there)
      throws SetupException {
    if (given.isPresent() && !given.get().equals(there)) {
      throw new SetupException(
          ("%s is already set to %s in %s; omit the option, or create another node with a"
                  + " different --config")
              .formatted(option, there, file.path()));
    }
    return this;
  }
}
