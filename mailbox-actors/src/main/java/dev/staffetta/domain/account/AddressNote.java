package dev.staffetta.domain.account;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The address of an account that has been renamed, and the rename in progress. Stored as lines of
 * text; an address has no line break.
 *
 * @param pending empty: no rename is in progress
 */
record AddressNote(String address, Optional<PendingRename> pending) {

  /** A rename that has begun; its id lets a domain recognize a repeated step. */
  record PendingRename(String to, ContentId operation) {}

  /** An account that has nothing stored has its first address. */
  static AccountDataCodec<AddressNote> codec(AccountId account) {
    return AccountDataCodec.of(
        AccountDataTypes.ADDRESS,
        stored ->
            stored
                .map(AddressNote::decode)
                .orElseGet(() -> settled(AccountId.ofKey(account.key()).address())),
        value -> Optional.of(value.encode()));
  }

  private static AddressNote decode(ByteString stored) {
    String[] lines = stored.utf8String().split("\n", -1);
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

  private ByteString encode() {
    return ByteString.fromString(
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
                .orElse(""));
  }
}
