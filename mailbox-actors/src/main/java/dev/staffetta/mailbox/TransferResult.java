package dev.staffetta.mailbox;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.UidSet;
import dev.staffetta.sharding.EntityMessage;
import java.util.stream.LongStream;

/**
 * The result of a copy or move, as a mailbox records it. The new UIDs are consecutive.
 *
 * @param source UIDs taken
 * @param targetUidValidity of the mailbox that got them
 * @param targetFirstUid the new UID of the first of {@code source}; nothing was taken: its UIDNEXT
 * @param sourceModseq at which the source stands
 * @param targetModseq at which the target stands
 */
@JsonTypeName("Transfer")
public record TransferResult(
    UidSet source,
    long targetUidValidity,
    long targetFirstUid,
    long sourceModseq,
    long targetModseq)
    implements EntityMessage {
  /** Nothing was taken. */
  static TransferResult none(MailboxState source) {
    return new TransferResult(UidSet.EMPTY, 0, 0, source.highestModseq(), 0);
  }

  /** The new UIDs, in the order of {@code source}. */
  LongStream target() {
    return LongStream.range(targetFirstUid, targetFirstUid + source.size());
  }
}
