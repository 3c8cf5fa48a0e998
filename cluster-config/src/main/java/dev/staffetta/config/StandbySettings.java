package dev.staffetta.config;

import com.typesafe.config.Config;

/**
 * Section {@code standby}.
 *
 * @param isEnabled whether a cluster that this node founds begins as a standby
 * @param allowsUnencrypted whether it may be unencrypted although its primary is encrypted
 */
public record StandbySettings(boolean isEnabled, boolean allowsUnencrypted) {
  static StandbySettings from(Config section) {
    return new StandbySettings(
        section.getBoolean("enabled"), section.getBoolean("allow-unencrypted"));
  }
}
