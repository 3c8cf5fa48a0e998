package dev.staffetta.imap.metadata;

import dev.staffetta.imap.reply.ImapFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Names of metadata entries: paths below {@code /private} or {@code /shared} (RFC 5464 3.2). */
public final class MetadataEntryNames {
  /** The entry for a mailbox's special-use attribute, which LIST also reports (RFC 6154 4). */
  public static final String SPECIAL_USE = "/private/specialuse";

  /** Printable ASCII without the wildcards; no level is empty. */
  private static final Pattern PATH =
      Pattern.compile("(/(private|shared)(/[ -~&&[^/*%]]+)*+)?", Pattern.CASE_INSENSITIVE);

  /**
   * Names that can have a value. A vendor entry must lie below the vendor's name (RFC 5464 3.2.1.2,
   * 3.2.2.2).
   */
  private static final Pattern COMPLETE_ENTRY_NAME =
      Pattern.compile("/[^/]+/(?!vendor(/[^/]+)?$).+", Pattern.CASE_INSENSITIVE);

  private MetadataEntryNames() {}

  /**
   * Validates an entry name or prefix and converts it to lower case; empty if it is invalid. The
   * empty string is the prefix of all names.
   */
  public static Optional<String> read(String text) {
    return PATH.matcher(text).matches()
        ? Optional.of(text.toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  /** Whether this is a complete entry name rather than only a prefix. */
  public static boolean isEntry(String name) {
    return COMPLETE_ENTRY_NAME.matcher(name).matches();
  }

  /** Formats a name for a response, quoting it if necessary. */
  public static String format(String name) {
    return name.matches("[a-z0-9/._-]+") ? name : ImapFormatter.quoted(name);
  }

  /** Whether the entry is visible to all users who can see its mailbox. */
  public static boolean isShared(String name) {
    return name.startsWith("/shared/");
  }
}
