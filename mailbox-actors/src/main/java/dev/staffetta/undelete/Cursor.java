package dev.staffetta.undelete;

import com.google.common.primitives.Bytes;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.keys.KeyRange;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A position in an account's deleted folders and, after them, its deleted messages. It holds only
 * the part of a key that follows the account's prefix, so no cursor leads to another account.
 *
 * @param after hexadecimal; empty: the beginning
 */
record Cursor(boolean isInFolders, String after) {
  static final Cursor START = new Cursor(true, "");
  static final Cursor MESSAGES = new Cursor(false, "");

  private static final Pattern SYNTAX = Pattern.compile("[fm](?:[0-9a-f]{2}){0,20}");

  static Cursor parse(Optional<String> text) {
    if (text.isEmpty()) {
      return START;
    }
    if (!SYNTAX.matcher(text.get()).matches()) {
      throw new Refusal(Refusal.Code.CANNOT, "the cursor is not one that an earlier page gave");
    }
    return new Cursor(text.get().startsWith("f"), text.get().substring(1));
  }

  /** The keys from this position to the end of the folders, or of the messages. */
  KeyRange rest(AccountId account) {
    byte[] prefix = isInFolders ? UndeleteKeys.folders(account) : UndeleteKeys.messages(account);
    return KeyRange.beginningWith(prefix)
        .after(Bytes.concat(prefix, HexFormat.of().parseHex(after)));
  }

  static Cursor afterFolder(long mailbox) {
    return new Cursor(true, HexFormat.of().toHexDigits(mailbox));
  }

  static Cursor afterMessage(DeletedMessage message) {
    return new Cursor(false, message.id());
  }

  String text() {
    return (isInFolders ? "f" : "m") + after;
  }
}
