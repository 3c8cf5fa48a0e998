package dev.staffetta.jmap.mail;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Access to the bytes of one message, wherever they are stored. */
interface MessageBytes {
  /**
   * A stretch, whole in memory.
   *
   * @param length what lies beyond the end is left out
   */
  CompletionStage<ByteString> read(long offset, long length);

  /** What the blob that is a part of it is called; empty: it cannot be had alone. */
  Optional<String> blobId(String partId);

  /** Those of a mail. */
  static MessageBytes of(Contents contents, AccountId account, ContentId mail) {
    return new MessageBytes() {
      @Override
      public CompletionStage<ByteString> read(long offset, long length) {
        return read(offset, length, ByteString.emptyByteString());
      }

      private CompletionStage<ByteString> read(long offset, long length, ByteString before) {
        int now = (int) Math.min(length, Contents.SMALL);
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
        return Optional.of(MailBlob.idOf(mail, partId));
      }
    };
  }

  /** The header of a part, and no more of it than is ever looked at. */
  default CompletionStage<HeaderList> header(BodyPart part) {
    return read(part.headerOffset(), Math.min(part.headerSize(), HeaderList.LONGEST))
        .thenApply(bytes -> HeaderList.of(bytes.toArrayUnsafe()));
  }
}
