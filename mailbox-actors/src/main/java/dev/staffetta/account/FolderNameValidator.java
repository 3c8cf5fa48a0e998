package dev.staffetta.account;

import dev.staffetta.config.AccountSettings;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Folders;
import java.nio.charset.StandardCharsets;

/** Validates folder names (RFC 9051 5.1). */
final class FolderNameValidator {
  private FolderNameValidator() {}

  /**
   * The name under which a new folder goes into the tree. A delimiter at the end, by which a client
   * says that it means to put names below, is dropped (RFC 9051 6.3.4).
   *
   * @throws Refusal when it may not be
   */
  static String valid(String name, AccountSettings limits) {
    String trimmed =
        name.endsWith(String.valueOf(Folders.DELIMITER))
            ? name.substring(0, name.length() - 1)
            : name;
    String canonical = FolderTree.canonical(trimmed);
    requireWellFormed(canonical, limits);
    for (String level : canonical.split(String.valueOf(Folders.DELIMITER), -1)) {
      if (level.isEmpty()) {
        throw cannot("a level of a name cannot be empty");
      }
      if (level.equals(".") || level.equals("..")) {
        throw cannot(
            "a level of a name cannot be . or .., which mean other directories to clients");
      }
      if (level.indexOf('%') >= 0 || level.indexOf('*') >= 0) {
        throw cannot("% and * are wildcards and cannot be in a name");
      }
    }
    return canonical;
  }

  /** The name under which a subscription is kept; the folder need not exist, nor be possible. */
  static String subscribable(String name, AccountSettings limits) {
    String canonical = FolderTree.canonical(name);
    if (canonical.isEmpty()) {
      throw cannot("a name cannot be empty");
    }
    requireWellFormed(canonical, limits);
    return canonical;
  }

  /** Whether a name can be written at all; what is there already may have any levels. */
  static void requireWellFormed(String name, AccountSettings limits) {
    if (name.getBytes(StandardCharsets.UTF_8).length > limits.maxFolderNameLength()) {
      throw new Refusal(
          Refusal.Code.LIMIT, "a name has at most " + limits.maxFolderNameLength() + " bytes");
    }
    long depth = 1 + name.chars().filter(c -> c == Folders.DELIMITER).count();
    if (depth > limits.maxFolderDepth()) {
      throw new Refusal(
          Refusal.Code.LIMIT, "a name has at most " + limits.maxFolderDepth() + " levels");
    }
    if (name.chars().anyMatch(FolderNameValidator::isForbidden)) {
      throw cannot("control characters and line separators cannot be in a name");
    }
    for (int i = 0; i < name.length(); i++) {
      if (Character.isSurrogate(name.charAt(i))) {
        if (Character.isSurrogatePair(
            name.charAt(i), i + 1 < name.length() ? name.charAt(i + 1) : ' ')) {
          i++;
        } else {
          throw cannot("a name cannot contain an unpaired surrogate");
        }
      }
    }
  }

  /** RFC 9051 5.1, after RFC 5198 2. */
  private static boolean isForbidden(int c) {
    return c < 0x20 || (c >= 0x7F && c <= 0x9F) || c == 0x2028 || c == 0x2029;
  }

  private static Refusal cannot(String text) {
    return new Refusal(Refusal.Code.CANNOT, text);
  }
}
