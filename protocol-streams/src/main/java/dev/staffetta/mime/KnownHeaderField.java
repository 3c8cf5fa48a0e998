package dev.staffetta.mime;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The header fields that are collected for a message summary. */
enum KnownHeaderField {
  DATE("Date", true),
  SUBJECT("Subject", true),
  FROM("From", true),
  SENDER("Sender", true),
  REPLY_TO("Reply-To", true),
  TO("To", true),
  CC("Cc", true),
  BCC("Bcc", true),
  IN_REPLY_TO("In-Reply-To", true),
  MESSAGE_ID("Message-ID", true),
  CONTENT_TYPE("Content-Type", false),
  CONTENT_TRANSFER_ENCODING("Content-Transfer-Encoding", false),
  CONTENT_ID("Content-ID", false),
  CONTENT_DESCRIPTION("Content-Description", false),
  CONTENT_MD5("Content-MD5", false),
  CONTENT_DISPOSITION("Content-Disposition", false),
  CONTENT_LANGUAGE("Content-Language", false),
  CONTENT_LOCATION("Content-Location", false);

  private static final Map<String, KnownHeaderField> BY_NAME = new HashMap<>();

  static {
    for (KnownHeaderField field : values()) {
      BY_NAME.put(field.name.toLowerCase(Locale.ROOT), field);
    }
  }

  private final String name;
  private final boolean isInEnvelope;

  KnownHeaderField(String name, boolean isInEnvelope) {
    this.name = name;
    this.isInEnvelope = isInEnvelope;
  }

  /** Whether the field belongs to the envelope rather than to the MIME description of a body. */
  boolean isEnvelopeField() {
    return isInEnvelope;
  }

  /**
   * Whether repeated fields are joined into one list (RFC 5322 4.5.3). For other envelope fields
   * the last occurrence wins, which is the one that JMAP returns (RFC 8621 4.1.3) and DKIM signs
   * (RFC 6376 5.4.2); for MIME fields the first wins.
   */
  boolean isJoined() {
    return this == TO || this == CC || this == BCC;
  }

  /** Looks up a field by name, ignoring case. */
  static Optional<KnownHeaderField> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name.toLowerCase(Locale.ROOT)));
  }
}
