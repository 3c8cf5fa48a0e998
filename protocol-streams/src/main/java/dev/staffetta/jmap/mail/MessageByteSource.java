package dev.staffetta.jmap.mail;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Access to the bytes of one message, wherever they are stored. */
interface MessageByteSource {
  /**
   * A stretch, whole in memory.
   *
   * @param length what lies beyond the end is left out
   */
  CompletionStage<ByteString> read(long offset, long length);

  /** What the blob that is a part of it is called; empty: it cannot be had alone. */
  Optional<String> blobId(String partId);

  /** Those of a mail. */
  static MessageByteSource of(ContentStore contents, AccountId account, ContentId mail) {
    return new MessageByteSource() {
      @Override
      public CompletionStage<ByteString> read(long offset, long length) {
        return read(offset, length, ByteString.emptyByteString());
      }

      private CompletionStage<ByteString> read(long offset, long length, ByteString before) {
        int now = (int) Math.min(length, ContentStore.MAX_SMALL_BYTES);
        if (now <= 0) {
          return CompletableFuture.completedStage(before);
        }
        return contents
            .readSmall(account, mail, offset, now)
            .thenCompose(
                bytes -> {
                  ByteString all = before.concat(bytes);
                  return bytes.size() < now
                      ? CompletableFuture.completedStage(all)
                      : read(offset + now, length - now, all);
                });
      }

      @Override
      public Optional<String> blobId(String partId) {
        return Optional.of(EmailBlob.idOf(mail, partId));
      }
    };
  }

  /** The header of a part, and no more of it than is ever looked at. */
  default CompletionStage<RawHeaderFields> header(BodyPart part) {
    return read(part.headerOffset(), Math.min(part.headerSize(), RawHeaderFields.MAX_HEADER_BYTES))
        .thenApply(bytes -> RawHeaderFields.of(bytes.toArrayUnsafe()));
  }
}
