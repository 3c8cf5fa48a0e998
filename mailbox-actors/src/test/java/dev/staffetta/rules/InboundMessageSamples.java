package dev.staffetta.rules;

import dev.staffetta.mime.MessageParser;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.SpooledMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Mails for alice@example.com, as texts with LF line ends, and without a stream. */
final class InboundMessageSamples {
  static final Instant ARRIVAL = Instant.parse("2026-07-01T12:00:00Z");

  private InboundMessageSamples() {}

  static SieveInputMessage from(String sender, String text) {
    return SieveInputMessage.read(
            new Envelope(
                sender.isEmpty() ? Optional.empty() : Optional.of(address(sender)),
                List.of(address("alice@example.com"))),
            address("alice@example.com"),
            new InMemory(text),
            true,
            new FolderTree(new TreeMap<>(), new TreeSet<>()),
            ARRIVAL.atZone(ZoneOffset.UTC),
            null)
        .toCompletableFuture()
        .join();
  }

  static MailAddress address(String text) {
    int at = text.lastIndexOf('@');
    return new MailAddress(text.substring(0, at), text.substring(at + 1));
  }

  private record InMemory(ByteString all) implements SpooledMessage {
    InMemory(String text) {
      this(ByteString.fromString(text.replace("\n", "\r\n"), StandardCharsets.UTF_8));
    }

    @Override
    public ContentId content() {
      return new ContentId(1, 2);
    }

    @Override
    public long size() {
      return all.size();
    }

    @Override
    public MessageSummary summary() {
      return MessageParser.parse(all);
    }

    @Override
    public Source<ByteString, NotUsed> bytes() {
      return Source.single(all);
    }

    @Override
    public Optional<ByteString> inMemory() {
      return Optional.of(all);
    }

    @Override
    public void release() {}
  }
}
