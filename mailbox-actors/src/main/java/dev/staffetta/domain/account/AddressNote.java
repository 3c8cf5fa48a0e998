package dev.staffetta.domain.account;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The address of an account that has been renamed, and the rename in progress, as a note in the
 * account's partition. Stored as lines of text; an address has no line break.
 *
 * @param pending empty: no rename is in progress
 */
record AddressNote(String address, Optional<PendingRename> pending) {

  static final String NAME = "identity";

  /** A rename that has begun; its id lets a domain recognize a repeated step. */
  record PendingRename(String to, ContentId operation) {}

  /** An account without a note has its first address. */
  static AddressNote read(AccountId account, Optional<ByteString> note) {
    if (note.isEmpty()) {
      return settled(AccountId.ofKey(account.key()).address());
    }
    String[] lines = note.get().utf8String().split("\n", -1);
    return lines.length < 4
        ? settled(lines[0])
        : new AddressNote(
            lines[0],
            Optional.of(
                new PendingRename(
                    lines[1], new ContentId(Long.parseLong(lines[2]), Long.parseLong(lines[3])))));
  }

  static AddressNote settled(String address) {
    return new AddressNote(address, Optional.empty());
  }

  Optional<ByteString> toNote() {
    return Optional.of(
        ByteString.fromString(
            address
                + pending
                    .map(
                        rename ->
                            "\n"
                                + rename.to()
                                + "\n"
                                + rename.operation().high()
                                + "\n"
                                + rename.operation().low())
                    .orElse("")));
  }
}
