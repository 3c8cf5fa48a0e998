package dev.staffetta.admin.diagnostics;

import static dev.staffetta.config.EffectiveSettings.REDACTED;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Removes known secrets, and the credentials in URLs, from text. */
final class SecretScrubber {
  /** A shorter one would match ordinary text, which would give it away. */
  private static final int MIN_SECRET_LENGTH = 8;

  /** Up to the last @ of the word, because a password may have any character unescaped. */
  private static final Pattern URL_USER = Pattern.compile("://[^\\s\"]{1,2000}@");

  private static final Pattern URL_QUERY = Pattern.compile("(://[^\\s\"?#]{0,2000}+[?#])[^\\s\"]+");

  private static final Pattern PUBLIC_JVM_ARGUMENT =
      Pattern.compile(
          "-X(mx|ms|mn|ss)[0-9]+[a-zA-Z]?|-XX:[+-]\\w+|-XX:\\w+=[0-9.]+[a-zA-Z]?|-ea"
              + "|--(add-opens|add-exports|enable-native-access)=[\\w./=,-]+");

  private static final Pattern JVM_ARGUMENT_NAME = Pattern.compile("^-(XX:)?[\\w.-]+[=:]");

  private final List<Pattern> secrets;

  SecretScrubber(Collection<String> secrets) {
    // The longest first, since one may contain another.
    this.secrets =
        secrets.stream()
            .filter(secret -> secret.length() >= MIN_SECRET_LENGTH)
            .sorted(Comparator.comparingInt(String::length).reversed())
            // A blocklist's key is part of a DNS name, which is logged in lower case.
            .map(secret -> Pattern.compile(secret, Pattern.LITERAL | Pattern.CASE_INSENSITIVE))
            .toList();
  }

  String scrub(String text) {
    String clean = URL_USER.matcher(text).replaceAll("://" + REDACTED + "@");
    clean = URL_QUERY.matcher(clean).replaceAll("$1" + REDACTED);
    for (Pattern secret : secrets) {
      clean = secret.matcher(clean).replaceAll(REDACTED);
    }
    return clean;
  }

  /** Keeps the JVM's own switches and numbers; of any other argument, only the name. */
  static String scrubJvmArgument(String argument) {
    if (PUBLIC_JVM_ARGUMENT.matcher(argument).matches()) {
      return argument;
    }
    return JVM_ARGUMENT_NAME
            .matcher(argument)
            .results()
            .findFirst()
            .map(MatchResult::group)
            .orElse("")
        + REDACTED;
  }
}
