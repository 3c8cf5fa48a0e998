package dev.staffetta.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a credentials file of the AWS tools, or a shell file that sets the same variables. */
final class S3CredentialsFile {
  private static final String NO_PROFILE = "";
  private static final Pattern HEADING =
      Pattern.compile("\\s*\\[\\s*(?:profile\\s+)?([^\\]]+?)\\s*]");
  private static final Pattern ASSIGNMENT =
      Pattern.compile("\\s*(?:export\\s+)?(\\w+)\\s*=\\s*[\"']?([^\\s\"']+)");

  private S3CredentialsFile() {}

  /**
   * The values of one profile, by upper-case name. In order of preference: the file's only profile,
   * the requested one, the lines before any heading, {@code default}.
   */
  static Map<String, String> read(Path file, Optional<String> wanted) {
    Map<String, Map<String, String>> profiles = profiles(file);
    Map<String, String> unnamed = profiles.getOrDefault(NO_PROFILE, Map.of());
    profiles.remove(NO_PROFILE);
    if (profiles.isEmpty() || (wanted.isEmpty() && !unnamed.isEmpty())) {
      return unnamed;
    }
    String name =
        profiles.size() == 1 && unnamed.isEmpty()
            ? profiles.keySet().iterator().next()
            : wanted.orElse("default");
    if (!profiles.containsKey(name)) {
      throw new BackupException(
          "%s has no profile '%s'; set AWS_PROFILE to one of %s"
              .formatted(file, name, String.join(", ", profiles.keySet())));
    }
    return profiles.get(name);
  }

  private static Map<String, Map<String, String>> profiles(Path file) {
    Map<String, Map<String, String>> profiles = new TreeMap<>();
    String profile = NO_PROFILE;
    for (String line : new String(SecretFile.read(file), UTF_8).lines().toList()) {
      Matcher heading = HEADING.matcher(line);
      Matcher assignment = ASSIGNMENT.matcher(line);
      if (heading.lookingAt()) {
        profile = heading.group(1);
        profiles.putIfAbsent(profile, new HashMap<>());
      } else if (assignment.lookingAt()) {
        profiles
            .computeIfAbsent(profile, any -> new HashMap<>())
            .putIfAbsent(assignment.group(1).toUpperCase(Locale.ROOT), assignment.group(2));
      }
    }
    return profiles;
  }
}
