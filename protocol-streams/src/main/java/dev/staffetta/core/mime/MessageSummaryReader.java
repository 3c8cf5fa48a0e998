package dev.staffetta.core.mime;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.staffetta.core.mime.BodyPart.EmbeddedMessage;
import dev.staffetta.core.mime.BodyPart.Leaf;
import dev.staffetta.core.mime.BodyPart.Parts;
import dev.staffetta.core.mime.BodyPart.Structure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Decodes a stored summary (message_summary.proto) field by field, without intermediate protobuf
 * objects, because a FETCH or SEARCH reads the summaries of a whole mailbox. Single use.
 */
final class MessageSummaryReader {
  /** Parses the content of one protobuf field. */
  private interface FieldParser<T> {
    T read() throws IOException;
  }

  /**
   * A part as stored, in a flat pre-order list.
   *
   * @param parts the number of children, which follow it; negative if it is not a multipart
   * @param message the envelope of the embedded message, whose body is the next part
   * @param decoded the parts of a transfer-encoded embedded message
   */
  private record StoredPart(
      BodyPart part, int parts, Optional<MessageEnvelope> message, List<StoredPart> decoded) {}

  private final CodedInputStream in;

  private MessageSummaryReader(byte[] bytes) {
    in = CodedInputStream.newInstance(bytes);
  }

  /**
   * Returns the message size in bytes. Call this first: it also checks that the bytes are a
   * summary.
   */
  static long size(byte[] bytes) {
    return read(bytes, MessageSummaryReader::messageSize);
  }

  /** Returns the size of the message header in bytes. */
  static long headerSize(byte[] bytes) {
    return read(bytes, MessageSummaryReader::messageHeaderSize);
  }

  static boolean isReceived(byte[] bytes) {
    return read(bytes, MessageSummaryReader::messageIsReceived);
  }

  /** Without addresses, their lists are empty. */
  static MessageEnvelope envelope(byte[] bytes, boolean withAddresses) {
    return read(bytes, reader -> reader.messageEnvelope(withAddresses));
  }

  static BodyPart body(byte[] bytes) {
    return read(bytes, MessageSummaryReader::messageBody);
  }

  /** Extracts one value from a stored summary. */
  private interface Projection<T> {
    T from(MessageSummaryReader reader) throws IOException;
  }

  private static <T> T read(byte[] bytes, Projection<T> projection) {
    try {
      return projection.from(new MessageSummaryReader(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a message summary: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IllegalStateException("reading from memory failed", e);
    }
  }

  private long messageSize() throws IOException {
    int version = 0;
    long size = 0;
    boolean hasPart = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case StoredSummary.Summary.VERSION_FIELD_NUMBER -> version = in.readUInt32();
        case StoredSummary.Summary.SIZE_FIELD_NUMBER -> size = in.readUInt64();
        default -> {
          hasPart |= WireFormat.getTagFieldNumber(tag) == StoredSummary.Summary.PARTS_FIELD_NUMBER;
          in.skipField(tag);
        }
      }
    }
    if (version < 1 || !hasPart) {
      throw new IllegalArgumentException("not a message summary: it has no version or no part");
    }
    return size;
  }

  private boolean messageIsReceived() throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == StoredSummary.Summary.IS_RECEIVED_FIELD_NUMBER) {
        return in.readBool();
      }
      in.skipField(tag);
    }
    return false;
  }

  private MessageEnvelope messageEnvelope(boolean withAddresses) throws IOException {
    MessageEnvelope envelope = MessageEnvelope.EMPTY;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == StoredSummary.Summary.ENVELOPE_FIELD_NUMBER) {
        envelope = readNested(() -> envelope(withAddresses));
      } else {
        in.skipField(tag);
      }
    }
    return envelope;
  }

  private BodyPart messageBody() throws IOException {
    List<StoredPart> parts = new ArrayList<>(1);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == StoredSummary.Summary.PARTS_FIELD_NUMBER) {
        parts.add(readNested(this::part));
      } else {
        in.skipField(tag);
      }
    }
    return tree(parts.iterator());
  }

  /** Returns the header size of the first part, which is the message itself. */
  private long messageHeaderSize() throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == StoredSummary.Summary.PARTS_FIELD_NUMBER) {
        return readNested(this::headerSizeOfPart);
      }
      in.skipField(tag);
    }
    return 0;
  }

  private long headerSizeOfPart() throws IOException {
    long size = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == StoredSummary.Part.HEADER_SIZE_FIELD_NUMBER) {
        size = in.readUInt64();
      } else {
        in.skipField(tag);
      }
    }
    return size;
  }

  private <T> T readNested(FieldParser<T> parser) throws IOException {
    int limit = in.pushLimit(in.readRawVarint32());
    T read = parser.read();
    in.popLimit(limit);
    return read;
  }

  private String text() throws IOException {
    return new String(in.readByteArray(), StandardCharsets.ISO_8859_1);
  }

  private MessageEnvelope envelope(boolean withAddresses) throws IOException {
    Optional<String> date = Optional.empty();
    Optional<String> subject = Optional.empty();
    List<HeaderAddress> from = new ArrayList<>(1);
    List<HeaderAddress> sender = new ArrayList<>(0);
    List<HeaderAddress> replyTo = new ArrayList<>(0);
    List<HeaderAddress> to = new ArrayList<>(1);
    List<HeaderAddress> cc = new ArrayList<>(0);
    List<HeaderAddress> bcc = new ArrayList<>(0);
    Optional<String> inReplyTo = Optional.empty();
    Optional<String> messageId = Optional.empty();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case StoredSummary.Envelope.DATE_FIELD_NUMBER -> date = Optional.of(text());
        case StoredSummary.Envelope.SUBJECT_FIELD_NUMBER -> subject = Optional.of(text());
        case StoredSummary.Envelope.FROM_FIELD_NUMBER -> addAddress(from, withAddresses);
        case StoredSummary.Envelope.SENDER_FIELD_NUMBER -> addAddress(sender, withAddresses);
        case StoredSummary.Envelope.REPLY_TO_FIELD_NUMBER -> addAddress(replyTo, withAddresses);
        case StoredSummary.Envelope.TO_FIELD_NUMBER -> addAddress(to, withAddresses);
        case StoredSummary.Envelope.CC_FIELD_NUMBER -> addAddress(cc, withAddresses);
        case StoredSummary.Envelope.BCC_FIELD_NUMBER -> addAddress(bcc, withAddresses);
        case StoredSummary.Envelope.IN_REPLY_TO_FIELD_NUMBER -> inReplyTo = Optional.of(text());
        case StoredSummary.Envelope.MESSAGE_ID_FIELD_NUMBER -> messageId = Optional.of(text());
        default -> in.skipField(tag);
      }
    }
    return new MessageEnvelope(
        date, subject, from, sender, replyTo, to, cc, bcc, inReplyTo, messageId);
  }

  private void addAddress(List<HeaderAddress> addresses, boolean isWanted) throws IOException {
    if (isWanted) {
      addresses.add(readNested(this::address));
    } else {
      in.skipRawBytes(in.readRawVarint32());
    }
  }

  private HeaderAddress address() throws IOException {
    Optional<String> name = Optional.empty();
    Optional<String> route = Optional.empty();
    Optional<String> mailbox = Optional.empty();
    Optional<String> host = Optional.empty();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case StoredSummary.Address.NAME_FIELD_NUMBER -> name = Optional.of(text());
        case StoredSummary.Address.ROUTE_FIELD_NUMBER -> route = Optional.of(text());
        case StoredSummary.Address.MAILBOX_FIELD_NUMBER -> mailbox = Optional.of(text());
        case StoredSummary.Address.HOST_FIELD_NUMBER -> host = Optional.of(text());
        default -> in.skipField(tag);
      }
    }
    return new HeaderAddress(name, route, mailbox, host);
  }

  private StoredPart part() throws IOException {
    long headerOffset = 0;
    long headerSize = 0;
    long bodySize = 0;
    long lines = 0;
    String type = "";
    String subtype = "";
    List<MimeParameter> parameters = new ArrayList<>(1);
    Optional<String> id = Optional.empty();
    Optional<String> description = Optional.empty();
    Optional<String> encoding = Optional.empty();
    Optional<String> md5 = Optional.empty();
    Optional<ContentDisposition> disposition = Optional.empty();
    List<String> languages = new ArrayList<>(0);
    Optional<String> location = Optional.empty();
    int parts = -1;
    Optional<MessageEnvelope> message = Optional.empty();
    List<StoredPart> decoded = new ArrayList<>(0);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case StoredSummary.Part.HEADER_OFFSET_FIELD_NUMBER -> headerOffset = in.readUInt64();
        case StoredSummary.Part.HEADER_SIZE_FIELD_NUMBER -> headerSize = in.readUInt64();
        case StoredSummary.Part.BODY_SIZE_FIELD_NUMBER -> bodySize = in.readUInt64();
        case StoredSummary.Part.LINES_FIELD_NUMBER -> lines = in.readUInt64();
        case StoredSummary.Part.TYPE_FIELD_NUMBER -> type = text();
        case StoredSummary.Part.SUBTYPE_FIELD_NUMBER -> subtype = text();
        case StoredSummary.Part.PARAMETERS_FIELD_NUMBER ->
            parameters.add(readNested(this::parameter));
        case StoredSummary.Part.ID_FIELD_NUMBER -> id = Optional.of(text());
        case StoredSummary.Part.DESCRIPTION_FIELD_NUMBER -> description = Optional.of(text());
        case StoredSummary.Part.ENCODING_FIELD_NUMBER -> encoding = Optional.of(text());
        case StoredSummary.Part.MD5_FIELD_NUMBER -> md5 = Optional.of(text());
        case StoredSummary.Part.DISPOSITION_FIELD_NUMBER ->
            disposition = Optional.of(readNested(this::disposition));
        case StoredSummary.Part.LANGUAGES_FIELD_NUMBER -> languages.add(text());
        case StoredSummary.Part.LOCATION_FIELD_NUMBER -> location = Optional.of(text());
        case StoredSummary.Part.PARTS_FIELD_NUMBER -> parts = in.readUInt32();
        case StoredSummary.Part.MESSAGE_FIELD_NUMBER ->
            message = Optional.of(readNested(() -> envelope(true)));
        case StoredSummary.Part.DECODED_FIELD_NUMBER -> decoded.add(readNested(this::part));
        default -> in.skipField(tag);
      }
    }
    boolean isTextPlain = type.isEmpty();
    BodyPart part =
        new BodyPart(
            headerOffset,
            headerSize,
            bodySize,
            lines,
            new ContentType(
                isTextPlain ? "text" : type, isTextPlain ? "plain" : subtype, parameters),
            id,
            description,
            encoding,
            md5,
            disposition,
            languages,
            location,
            Leaf.INSTANCE);
    return new StoredPart(part, parts, message, decoded);
  }

  private MimeParameter parameter() throws IOException {
    String name = "";
    String value = "";
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case StoredSummary.Parameter.NAME_FIELD_NUMBER -> name = text();
        case StoredSummary.Parameter.VALUE_FIELD_NUMBER -> value = text();
        default -> in.skipField(tag);
      }
    }
    return new MimeParameter(name, value);
  }

  private ContentDisposition disposition() throws IOException {
    String type = "";
    List<MimeParameter> parameters = new ArrayList<>(1);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case StoredSummary.Disposition.TYPE_FIELD_NUMBER -> type = text();
        case StoredSummary.Disposition.PARAMETERS_FIELD_NUMBER ->
            parameters.add(readNested(this::parameter));
        default -> in.skipField(tag);
      }
    }
    return new ContentDisposition(type, parameters);
  }

  /** Rebuilds the next part and its descendants, which follow it in the list. */
  private static BodyPart tree(Iterator<StoredPart> parts) {
    if (!parts.hasNext()) {
      throw new IllegalArgumentException("not a message summary: parts are missing");
    }
    StoredPart stored = parts.next();
    if (stored.message.isPresent()) {
      Optional<BodyPart> decoded =
          stored.decoded.isEmpty()
              ? Optional.empty()
              : Optional.of(tree(stored.decoded.iterator()));
      return containing(stored, new EmbeddedMessage(stored.message.get(), tree(parts), decoded));
    }
    if (stored.parts < 0) {
      return stored.part;
    }
    List<BodyPart> contained = new ArrayList<>();
    for (int i = 0; i < stored.parts; i++) {
      contained.add(tree(parts));
    }
    return containing(stored, new Parts(contained));
  }

  private static BodyPart containing(StoredPart stored, Structure contained) {
    return stored.part.with(stored.part.headerOffset(), stored.part.headerSize(), contained);
  }
}
