package dev.staffetta.sievefilter;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.sieve.SieveMessage;
import dev.staffetta.sieve.SieveMessageBody;
import dev.staffetta.sieve.SieveMessageReader;
import dev.staffetta.sieve.SievePart;
import dev.staffetta.sieve.SieveProgram;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * An inbound message as an account's Sieve script sees it.
 *
 * @param header names of its fields are in lower case
 * @param body nothing, if no script asks for it; likewise the rest
 * @param seenIds of earlier messages, for the test {@code duplicate}
 */
record SieveInputMessage(
    SieveInput input,
    ZonedDateTime arrival,
    List<Field> header,
    SieveMessageBody body,
    SievePart structure,
    SieveMailboxes mailboxes,
    Set<Long> seenIds)
    implements SieveMessage {
  SieveInputMessage {
    header = List.copyOf(header);
    seenIds = Set.copyOf(seenIds);
  }

  /** A reader for as much of a message as the scripts look at. */
  static SieveMessageReader reader(MessageSummary message, SieveProgram program) {
    return new SieveMessageReader(message, program.needsBody(), program.needsParts());
  }

  /** Of a message that the reader has been offered. */
  static SieveInputMessage of(
      SieveInput input,
      ZoneId zone,
      SieveProgram program,
      SieveMessageReader reader,
      FolderTree folders,
      Set<Long> seenIds) {
    return new SieveInputMessage(
        input,
        input.now().atZone(zone),
        reader.header(),
        program.needsBody() ? reader.body() : SieveMessageBody.NONE,
        program.needsParts() ? reader.structure() : SievePart.NONE,
        new SieveMailboxes(input.account(), folders, Map.of()),
        seenIds);
  }

  /** The same, with more known of the account's mailboxes. */
  SieveInputMessage with(SieveMailboxes known) {
    return new SieveInputMessage(input, arrival, header, body, structure, known, seenIds);
  }

  FolderTree folders() {
    return mailboxes.own();
  }

  @Override
  public Optional<MailAddress> sender() {
    return input.sender();
  }

  @Override
  public MailAddress recipient() {
    return input.recipient();
  }

  @Override
  public long sizeInBytes() {
    return input.message().size();
  }

  @Override
  public SpamStatus spamStatus() {
    return input.spamStatus();
  }

  /**
   * As Postfix and Fastmail add them. They are not stored, since all recipients get the same
   * content. A message that Fastmail has forwarded keeps its own X-Delivered-To.
   */
  @Override
  public List<Field> deliveryFields() {
    Field original = addressField("x-original-to", recipient());
    Field delivered = addressField("delivered-to", input.finalRecipient());
    return field("x-delivered-to").isPresent()
        ? List.of(original, delivered)
        : List.of(original, delivered, addressField("x-delivered-to", recipient()));
  }

  private static Field addressField(String name, MailAddress address) {
    return new Field(
        name,
        new String(
            address.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }

  @Override
  public boolean isDuplicate(long id) {
    return seenIds.contains(id);
  }

  @Override
  public boolean hasMailboxId(String id) {
    return SieveFolderNames.findById(folders(), id).isPresent();
  }

  /** The first field of a name, given in lower case. */
  Optional<String> field(String name) {
    return header.stream().filter(field -> field.name().equals(name)).map(Field::value).findFirst();
  }

  @Override
  public boolean hasMailbox(String name) {
    return mailboxes.canFileInto(name);
  }

  @Override
  public Optional<ByteString> annotation(Optional<String> mailbox, String entry) {
    return mailboxes.annotation(mailbox, entry);
  }

  @Override
  public boolean hasMailbox(Optional<String> name, SpecialUse use) {
    Optional<String> wanted = name.flatMap(written -> SieveFolderNames.find(folders(), written));
    return folders().folders().entrySet().stream()
        .filter(folder -> folder.getValue().use().equals(Optional.of(use)))
        .anyMatch(folder -> name.isEmpty() || wanted.equals(Optional.of(folder.getKey())));
  }

  /** RFC 5183 4.1. */
  @Override
  public Optional<String> environment(String item) {
    return switch (item) {
      case "name" -> Optional.of("Staffetta");
      case "location" -> Optional.of("MDA");
      case "phase" -> Optional.of("during");
      case "domain" -> Optional.of(recipient().domain());
      default -> Optional.empty();
    };
  }
}
