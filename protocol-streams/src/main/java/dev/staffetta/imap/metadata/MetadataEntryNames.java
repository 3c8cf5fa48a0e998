package dev.staffetta.imap.metadata;

import dev.staffetta.imap.reply.ImapFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Names of metadata entries: paths below {@code /private} or {@code /shared} (RFC 5464 3.2). */
public final class MetadataEntryNames {
  /** What a mailbox is for, as LIST tells it too (RFC 6154 4). */
  public static final String SPECIAL_USE = "/private/specialuse";

  /** Printable ASCII without the wildcards; no level is empty. */
  private static final Pattern PATH =
      Pattern.compile("(/(private|shared)(/[ -~&&[^/*%]]+)*+)?", Pattern.CASE_INSENSITIVE);

  /** What is a vendor's begins with his name (RFC 5464 3.2.1.2, 3.2.2.2). */
  private static final Pattern WITH_VALUE =
      Pattern.compile("/[^/]+/(?!vendor(/[^/]+)?$).+", Pattern.CASE_INSENSITIVE);

  private MetadataEntryNames() {}

  /**
   * A name, or the beginning of names, as all have it: case does not matter. The empty one is the
   * beginning of all; empty: nothing can be called so.
   */
  public static Optional<String> read(String text) {
    return PATH.matcher(text).matches()
        ? Optional.of(text.toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  /** Whether an entry can have this name, which is not only the beginning of some. */
  public static boolean isEntry(String name) {
    return WITH_VALUE.matcher(name).matches();
  }

  /** As a response writes it. */
  public static String format(String name) {
    return name.matches("[a-z0-9/._-]+") ? name : ImapFormatter.quoted(name);
  }

  /** Whether all see it who see its mailbox. */
  public static boolean isShared(String name) {
    return name.startsWith("/shared/");
  }
}
