package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.MethodArguments;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The email properties that a client asks for (RFC 8621 4.2).
 *
 * @param fields those of the properties that stand for header fields
 * @param mostBytes of each text; how long all are together is for {@link ResponseSizeLimiter} to
 *     say
 */
record EmailPropertySelection(
    Set<String> properties,
    Map<String, HeaderProperty> fields,
    Set<String> bodyProperties,
    boolean isTextWanted,
    boolean isHtmlWanted,
    boolean isAllWanted,
    int mostBytes) {
  /** Our own property, returned only on request: see {@code docs/jmap.md}. */
  static final String SENDER_VERDICT = "senderVerdict";

  /** Likewise: whether the server can unsubscribe from the message's list (RFC 8058). */
  static final String ONE_CLICK_UNSUBSCRIBE = "oneClickUnsubscribe";

  /** Likewise: the files in {@code winmail.dat} parts. */
  static final String TNEF_ATTACHMENTS = "tnefAttachments";

  /** Properties that stand for no header field. */
  static final Set<String> NON_HEADER_PROPERTIES =
      Set.of(
          "id",
          "blobId",
          "threadId",
          "mailboxIds",
          "keywords",
          "size",
          "receivedAt",
          "headers",
          "bodyStructure",
          "bodyValues",
          "textBody",
          "htmlBody",
          "attachments",
          "hasAttachment",
          "preview",
          SENDER_VERDICT,
          ONE_CLICK_UNSUBSCRIBE,
          TNEF_ATTACHMENTS);

  /** Unless the client says otherwise, {@code Email/get}. */
  static final List<String> GET_DEFAULTS =
      List.of(
          "id",
          "blobId",
          "threadId",
          "mailboxIds",
          "keywords",
          "size",
          "receivedAt",
          "messageId",
          "inReplyTo",
          "references",
          "sender",
          "from",
          "to",
          "cc",
          "bcc",
          "replyTo",
          "subject",
          "sentAt",
          "hasAttachment",
          "preview",
          "bodyValues",
          "textBody",
          "htmlBody",
          "attachments");

  /** Likewise {@code Email/parse} (RFC 8621 4.9). */
  static final List<String> PARSE_DEFAULTS =
      GET_DEFAULTS.subList(GET_DEFAULTS.indexOf("messageId"), GET_DEFAULTS.size());

  static boolean isProperty(String name) {
    return NON_HEADER_PROPERTIES.contains(name) || HeaderProperty.of(name).isPresent();
  }

  static EmailPropertySelection of(MethodArguments arguments, List<String> usual) {
    Set<String> properties =
        new LinkedHashSet<>(arguments.optionalStrings("properties").orElse(usual));
    HeaderProperty.checkCount(properties);
    Map<String, HeaderProperty> fields = new LinkedHashMap<>();
    for (String property : properties) {
      Optional<HeaderProperty> field = HeaderProperty.of(property);
      if (field.isPresent()) {
        fields.put(property, field.get());
      } else if (!NON_HEADER_PROPERTIES.contains(property)) {
        throw JmapMethodException.invalidArguments("unknown Email property " + property);
      }
    }
    Set<String> bodyProperties =
        new LinkedHashSet<>(
            arguments
                .optionalStrings("bodyProperties")
                .orElse(BodyPartJsonWriter.DEFAULT_PROPERTIES));
    BodyPartJsonWriter.check(bodyProperties);
    long most = arguments.optionalUnsignedInt("maxBodyValueBytes").orElse(0L);
    return new EmailPropertySelection(
        properties,
        fields,
        bodyProperties,
        arguments.bool("fetchTextBodyValues", false),
        arguments.bool("fetchHTMLBodyValues", false),
        arguments.bool("fetchAllBodyValues", false),
        most == 0 ? Integer.MAX_VALUE : (int) Math.min(most, Integer.MAX_VALUE));
  }

  boolean wants(String property) {
    return properties.contains(property);
  }

  /** Whether any of these is wanted. */
  boolean wantsAny(String... some) {
    return List.of(some).stream().anyMatch(properties::contains);
  }

  /** Whether the header of each message is read. */
  boolean readsHeader() {
    return !fields.isEmpty() || wantsAny("headers", SENDER_VERDICT, ONE_CLICK_UNSUBSCRIBE);
  }

  /** Whether it is asked how large parts are. */
  boolean readsPartSizes() {
    return bodyProperties.contains("size")
        && wantsAny("bodyStructure", "textBody", "htmlBody", "attachments");
  }

  /** Whether what mailboxes know is enough. */
  boolean needsOnlyIndex() {
    return !readsHeader()
        && !wantsAny(
            "bodyStructure",
            "bodyValues",
            "textBody",
            "htmlBody",
            "attachments",
            "hasAttachment",
            "preview",
            TNEF_ATTACHMENTS);
  }
}
