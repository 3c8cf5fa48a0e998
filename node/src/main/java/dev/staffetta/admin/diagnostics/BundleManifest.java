package dev.staffetta.admin.diagnostics;

import java.util.List;

/**
 * The last file of a support bundle. The components are JSON fields.
 *
 * @param nodes those of which the bundle has any file
 * @param missing a sentence for each node or file that it lacks
 */
public record BundleManifest(
    String created, String collectedBy, List<String> nodes, List<String> missing) {
  public static final String FILE = "manifest.json";

  /** Is printed with every bundle, and is part of it. */
  public static final String PRIVACY_NOTICE =
      """
      The bundle has no passwords, keys, tokens, message bodies or subjects, but it has personal data.
      Its logs show addresses of accounts, senders and recipients, IP addresses, Message-IDs, folder names,
      times of deliveries and failed logins, and the replies of other servers. An error may quote the
      input that caused it. Metrics name the busiest accounts. Read the bundle before you pass it on.
      """;
}
