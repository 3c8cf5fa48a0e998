package dev.staffetta.backup.restore;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.AccountMark;
import dev.staffetta.backup.proto.DomainMark;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.Optional;

/** Reads the marks that a partial restore leaves on the accounts and domains that it creates. */
final class RestoreMark {
  /** The default instance for an account that no restore has created. */
  static final AccountDataCodec<AccountMark> OF_ACCOUNT =
      AccountDataCodec.protobuf(AccountDataTypes.RESTORE_MARK, AccountMark.parser());

  private RestoreMark() {}

  /** Empty unless a restore has created the domain since it was last removed. */
  static Optional<DomainMark> ofDomain(Optional<byte[]> value, long generation) {
    return value
        .map(bytes -> Protos.parse(DomainMark.parser(), ByteString.copyFrom(bytes)))
        .filter(mark -> mark.getGeneration() == generation);
  }
}
