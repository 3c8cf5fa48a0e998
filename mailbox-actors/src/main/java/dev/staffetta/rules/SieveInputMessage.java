package dev.staffetta.rules;

import dev.staffetta.model.Envelope;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sieve.SieveMessage;
import dev.staffetta.sieve.SieveMessageBody;
import dev.staffetta.sieve.SieveMessageReader;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * An inbound message as an account's Sieve script sees it.
 *
 * @param header names of its fields are in lower case
 * @param recipient whom the sender named
 * @param body nothing, if no rule asks for it
 * @param folders of the account, if the rules ask for them
 */
record SieveInputMessage(
    List<Field> header,
    Optional<MailAddress> sender,
    MailAddress recipient,
    long sizeInBytes,
    ZonedDateTime arrival,
    SieveMessageBody body,
    FolderTree folders)
    implements SieveMessage {
  SieveInputMessage {
    header = List.copyOf(header);
  }

  /** Reads as much of a message as rules look at. */
  static CompletionStage<SieveInputMessage> read(
      Envelope envelope,
      MailAddress recipient,
      SpooledMessage message,
      boolean withBody,
      FolderTree folders,
      ZonedDateTime arrival,
      Materializer materializer) {
    return read(message, withBody, materializer)
        .thenApply(
            reader ->
                new SieveInputMessage(
                    reader.header(),
                    envelope.reversePath(),
                    recipient,
                    message.size(),
                    arrival,
                    withBody ? reader.body() : SieveMessageBody.NONE,
                    folders));
  }

  private static CompletionStage<SieveMessageReader> read(
      SpooledMessage message, boolean withBody, Materializer materializer) {
    SieveMessageReader reader = new SieveMessageReader(message.summary(), withBody);
    if (message.inMemory().isPresent()) {
      reader.offer(message.inMemory().get());
      return CompletableFuture.completedStage(reader);
    }
    return message
        .bytes()
        .takeWhile(chunk -> reader.wantsMore())
        .runWith(Sink.foreach(reader::offer), materializer)
        .thenApply(done -> reader);
  }

  /** The first field of a name, given in lower case. */
  Optional<String> field(String name) {
    return header.stream().filter(field -> field.name().equals(name)).map(Field::value).findFirst();
  }

  @Override
  public boolean hasMailbox(String name) {
    return folders.mailbox(name).isPresent();
  }

  @Override
  public boolean hasMailbox(Optional<String> name, SpecialUse use) {
    return folders.folders().entrySet().stream()
        .filter(folder -> folder.getValue().use().equals(Optional.of(use)))
        .anyMatch(folder -> name.isEmpty() || folder.getKey().equals(folders.nameOf(name.get())));
  }

  /** RFC 5183 4.1. */
  @Override
  public Optional<String> environment(String item) {
    return switch (item) {
      case "name" -> Optional.of("Staffetta");
      case "location" -> Optional.of("MDA");
      case "phase" -> Optional.of("during");
      case "domain" -> Optional.of(recipient.domain());
      default -> Optional.empty();
    };
  }
}
