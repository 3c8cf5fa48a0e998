package dev.staffetta.imap.acl;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import java.util.Optional;

/** The names of other users' folders: {@code Other Users/bob@example.com/INBOX} (RFC 2342 5). */
public final class OtherUsersNamespace {
  /** As NAMESPACE announces it. */
  public static final String PREFIX = "Other Users" + FolderTree.DELIMITER;

  private OtherUsersNamespace() {}

  /**
   * A name in the namespace, taken apart.
   *
   * @param root the prefix and the owner's level, as {@link #rootOf} writes them
   * @param folder the name in the owner's account; empty for the root itself
   */
  record SharedName(String root, String folder) {}

  /** Whether a name begins with the prefix and an address. An own folder may still have it. */
  public static boolean contains(String name) {
    return parse(name).isPresent();
  }

  /** Whether a LIST pattern, with its reference, can match the prefix or a name below it. */
  public static boolean mayMatch(String pattern) {
    String literal = pattern.split("[*%]", 2)[0];
    return PREFIX.startsWith(literal) || literal.startsWith(PREFIX);
  }

  /**
   * The name above all folders of an account. An address may contain the delimiter and the
   * wildcards, which a level cannot; their fullwidth forms stand for them.
   */
  public static String rootOf(AccountId owner) {
    return PREFIX + owner.address().replace('/', '／').replace('%', '％').replace('*', '＊');
  }

  /** Whether an account has own folders below the prefix. */
  static boolean overlaps(FolderTree own) {
    return own.hasChildren(PREFIX.substring(0, PREFIX.length() - 1));
  }

  static Optional<SharedName> parse(String name) {
    if (!name.startsWith(PREFIX)) {
      return Optional.empty();
    }
    int end = name.indexOf(FolderTree.DELIMITER, PREFIX.length());
    String address = name.substring(PREFIX.length(), end < 0 ? name.length() : end);
    String folder = end < 0 ? "" : name.substring(end + 1);
    return address.indexOf('@') < 0
        ? Optional.empty()
        : Optional.of(new SharedName(PREFIX + AccountId.fold(address), folder));
  }
}
