package dev.staffetta.inbound.spamtraining;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.SpooledMessage;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A message that is stored with {@link MessageSummary#isReceived} set. */
record ReceivedMessage(SpooledMessage message) implements SpooledMessage {
  @Override
  public ContentId content() {
    return message.content();
  }

  @Override
  public long size() {
    return message.size();
  }

  @Override
  public MessageSummary summary() {
    return message.summary().asReceived();
  }

  @Override
  public Source<ByteString, NotUsed> bytes() {
    return message.bytes();
  }

  @Override
  public Optional<ByteString> inMemory() {
    return message.inMemory();
  }

  @Override
  public Optional<BodyFile> bodyFile() {
    return message.bodyFile();
  }

  @Override
  public void release() {
    message.release();
  }
}
