package dev.staffetta.sharing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sharing.proto.SharingProto;
import dev.staffetta.sharing.proto.SharingProto.SentCopy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Remembers which messages have lately been put into a team's Sent folder, and by whom. */
record SentCopyLog(AccountDataStore accountData, Clock clock) {
  /** The longest time between sending a message and saving it that still gives one copy. */
  static final Duration WINDOW = Duration.ofHours(1);

  private static final String NAME = "sent-copies";
  private static final int MAX_ENTRIES = 200;

  /** The same for a client's copy and the server's; empty: the message has no Message-ID. */
  static Optional<Long> fingerprint(SpooledMessage message) {
    MessageEnvelope header = message.summary().envelope();
    // With the subject, since some programs give all their messages one id.
    return header
        .messageId()
        .map(id -> CharMatcher.whitespace().removeFrom(id + header.subject().orElse("")))
        .map(text -> Hashing.sha256().hashString(text, UTF_8).asLong());
  }

  CompletionStage<Optional<SentCopy>> find(MailboxId sent, long fingerprint) {
    return accountData
        .read(sent.account(), NAME)
        .thenApply(
            note ->
                recent(note).stream()
                    .filter(copy -> copy.getFingerprint() == fingerprint)
                    .filter(copy -> copy.getMailbox() == sent.number())
                    .findFirst());
  }

  CompletionStage<Boolean> record(MailboxId sent, long fingerprint, long uid, boolean isByServer) {
    SentCopy added =
        SentCopy.newBuilder()
            .setFingerprint(fingerprint)
            .setMailbox(sent.number())
            .setUid(uid)
            .setIsByServer(isByServer)
            .setFiledMillis(clock.millis())
            .build();
    return accountData.change(
        sent.account(),
        NAME,
        note -> {
          List<SentCopy> all = new ArrayList<>(List.of(added));
          recent(note).stream().limit(MAX_ENTRIES - 1).forEach(all::add);
          byte[] stored =
              SharingProto.SentCopies.newBuilder().addAllCopies(all).build().toByteArray();
          return new AccountDataStore.Change<>(
              Optional.of(ByteString.fromArrayUnsafe(stored)), Optional.empty(), true);
        });
  }

  private List<SentCopy> recent(Optional<ByteString> note) {
    long oldest = clock.millis() - WINDOW.toMillis();
    try {
      return SharingProto.SentCopies.parseFrom(
              note.orElse(ByteString.emptyByteString()).asByteBuffer())
          .getCopiesList()
          .stream()
          .filter(copy -> copy.getFiledMillis() >= oldest)
          .toList();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot read a team's list of sent copies", e);
    }
  }
}
