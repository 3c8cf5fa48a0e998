package dev.staffetta.imap.fetch;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.Preview;
import dev.staffetta.ports.Message;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Selects the preview of a message, its first words (RFC 8970 3). */
record ShownPreview() implements Shown {
  /** RFC 8970 3.3. */
  private static final int MAX_CHARACTERS = 200;

  @Override
  public Form form() {
    return Form.STRING;
  }

  @Override
  public boolean needsSummary() {
    return true;
  }

  /** Where it cannot there are no words. */
  @Override
  public boolean canBeDecoded(Optional<MessageSummary> summary) {
    return true;
  }

  @Override
  public Optional<ShownBytes> in(Message message, Optional<MessageSummary> summary) {
    return Preview.textOf(summary.orElseThrow().body())
        .map(
            part ->
                new ShownBytes(
                    Form.STRING,
                    new Stretch(part.bodyOffset(), Preview.sizeIn(part)),
                    Optional.of(() -> new Words(part)),
                    Optional.empty()));
  }

  /** Makes them of the part's bytes. */
  private static final class Words implements ByteTransform {
    private final Preview preview;

    Words(BodyPart part) {
      preview = new Preview(part);
    }

    @Override
    public ByteString offer(ByteString chunk) {
      preview.offer(chunk.toArrayUnsafe());
      return ByteString.emptyByteString();
    }

    @Override
    public ByteString finish() {
      return ByteString.fromString(preview.finish(MAX_CHARACTERS), StandardCharsets.UTF_8);
    }
  }
}
