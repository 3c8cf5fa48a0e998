package dev.staffetta.model;

import dev.staffetta.config.Unicode;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The names of an account's mailboxes at one moment.
 *
 * @param folders by name; INBOX is always there, under exactly that name
 * @param subscriptions names, whether they exist or not
 */
public record FolderTree(SortedMap<String, Folder> folders, SortedSet<String> subscriptions) {
  /** Separates the levels of a folder's name. */
  public static final char DELIMITER = '/';

  /**
   * One name.
   *
   * @param mailbox empty: the name exists only as a parent ({@code \Noselect})
   * @param sortOrder its place among its siblings, as its owner wants it (RFC 8621 2)
   */
  public record Folder(
      Optional<MailboxId> mailbox, Optional<SpecialUse> use, OptionalInt sortOrder) {}

  public FolderTree {
    folders = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(folders));
    subscriptions = java.util.Collections.unmodifiableSortedSet(new TreeSet<>(subscriptions));
  }

  /**
   * The name as the tree has it: {@code inbox} in any case is INBOX (RFC 9051 5.1), all others are
   * exact.
   */
  public static String canonical(String name) {
    if (name.equalsIgnoreCase("INBOX")) {
      return "INBOX";
    }
    if (name.length() > 5 && name.substring(0, 6).toUpperCase(Locale.ROOT).equals("INBOX/")) {
      return "INBOX" + name.substring(5);
    }
    return name;
  }

  /**
   * The name under which a folder stands, or would stand, among those there are. What looks the
   * same is one folder, whether a client writes ü as one character or as two (RFC 5198 3); where
   * there are both, each is itself. A new name is composed, as RFC 9051 5.1 asks.
   */
  public static String nameAmong(Set<String> names, String name) {
    String canonical = canonical(name);
    if (names.contains(canonical) || canonical.chars().allMatch(c -> c < 0x80)) {
      return canonical;
    }
    String found = "";
    String above = "";
    for (String level : canonical.split(String.valueOf(DELIMITER), -1)) {
      found = levelAmong(names, above, level);
      above = found + DELIMITER;
    }
    return found;
  }

  private static String levelAmong(Set<String> names, String above, String level) {
    String composed = above + toNfc(level);
    return names.contains(above + level)
        ? above + level
        : names.stream()
            .filter(name -> name.startsWith(above) && name.indexOf(DELIMITER, above.length()) < 0)
            .filter(name -> composed.equals(above + toNfc(name.substring(above.length()))))
            .findFirst()
            .orElse(composed);
  }

  /** A text in normalization form C. */
  public static String toNfc(String text) {
    return Unicode.normalize(text, Normalizer.Form.NFC);
  }

  /** The name under which this tree has a folder. */
  public String nameOf(String name) {
    return nameAmong(folders.keySet(), name);
  }

  /** The mailbox of a name. */
  public Optional<MailboxId> mailbox(String name) {
    return Optional.ofNullable(folders.get(nameOf(name))).flatMap(Folder::mailbox);
  }

  /** The nearest mailbox above a name, which need not exist itself. */
  public Optional<MailboxId> nearestParent(String name) {
    for (int end = name.lastIndexOf(DELIMITER);
        end > 0;
        end = name.lastIndexOf(DELIMITER, end - 1)) {
      Optional<MailboxId> parent = mailbox(name.substring(0, end));
      if (parent.isPresent()) {
        return parent;
      }
    }
    return Optional.empty();
  }

  /** Whether a name has inferiors. */
  public boolean hasChildren(String name) {
    String prefix = nameOf(name) + DELIMITER;
    SortedMap<String, Folder> tail = folders.tailMap(prefix);
    return !tail.isEmpty() && tail.firstKey().startsWith(prefix);
  }
}
