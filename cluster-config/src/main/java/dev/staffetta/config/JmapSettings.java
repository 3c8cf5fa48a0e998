package dev.staffetta.config;

import com.typesafe.config.Config;

/**
 * JMAP settings: the section {@code jmap}. All of them are advertised to clients in the session
 * object (RFC 8620 2).
 *
 * @param maxRequestSizeInBytes of a request without uploads
 * @param maxResponseSizeInBytes of the response to a request
 * @param maxConcurrentRequests of one account on one node at a time
 * @param maxCallsInRequest method calls in one request
 * @param maxObjectsInGet that one call may ask for by their ids
 * @param maxObjectsInSet that one call may create, change and destroy together
 * @param maxUploadSizeInBytes of one file
 * @param maxConcurrentUploads of one account on one node at a time
 * @param maxUploadedInBytes by one account on one node within an hour
 * @param maxMailboxDepth levels of an account's folders, whatever made them
 * @param maxMessageSizeInBytes of a message that is sent
 */
public record JmapSettings(
    int maxRequestSizeInBytes,
    int maxResponseSizeInBytes,
    int maxConcurrentRequests,
    int maxCallsInRequest,
    int maxObjectsInGet,
    int maxObjectsInSet,
    long maxUploadSizeInBytes,
    int maxConcurrentUploads,
    long maxUploadedInBytes,
    int maxMailboxDepth,
    long maxMessageSizeInBytes) {
  private static final int MIN_REQUEST_IN_BYTES = 64 * 1024;
  private static final int MAX_REQUEST_IN_BYTES = 100 << 20;

  /** Of a message, the room that is kept for its header and text. */
  private static final long TEXT_RESERVE_IN_BYTES = 2 << 20;

  public JmapSettings {
    if (maxRequestSizeInBytes < MIN_REQUEST_IN_BYTES
        || maxRequestSizeInBytes > MAX_REQUEST_IN_BYTES) {
      throw new IllegalArgumentException(
          "must be from 64k to 100M, not " + maxRequestSizeInBytes + " bytes");
    }
    if (maxResponseSizeInBytes < MIN_REQUEST_IN_BYTES) {
      throw new IllegalArgumentException(
          "must be at least 64k, not " + maxResponseSizeInBytes + " bytes");
    }
    if (maxConcurrentRequests < 1 || maxConcurrentUploads < 1) {
      throw new IllegalArgumentException("must allow at least 1 concurrent request or upload");
    }
    if (maxCallsInRequest < 1 || maxCallsInRequest > 1000) {
      throw new IllegalArgumentException("must be from 1 to 1000, not " + maxCallsInRequest);
    }
    if (maxObjectsInGet < 1 || maxObjectsInSet < 1) {
      throw new IllegalArgumentException("must be at least 1 object");
    }
    if (maxUploadSizeInBytes < MIN_REQUEST_IN_BYTES) {
      throw new IllegalArgumentException(
          "must be at least 64k, not " + maxUploadSizeInBytes + " bytes");
    }
    if (maxUploadedInBytes < maxUploadSizeInBytes) {
      throw new IllegalArgumentException(
          "must be at least max-upload-size, not " + maxUploadedInBytes + " bytes");
    }
  }

  /**
   * Reads the section.
   *
   * @param maxMailboxDepth what the section {@code accounts} says of it
   * @param maxMessageSizeInBytes from the section {@code smtp}
   */
  public static JmapSettings from(Config section, int maxMailboxDepth, long maxMessageSizeInBytes) {
    return new JmapSettings(
        (int) Math.min(Integer.MAX_VALUE, section.getBytes("max-request-size")),
        (int) Math.min(Integer.MAX_VALUE, section.getBytes("max-response-size")),
        section.getInt("max-concurrent-requests"),
        section.getInt("max-calls-in-request"),
        section.getInt("max-objects-in-get"),
        section.getInt("max-objects-in-set"),
        section.getBytes("max-upload-size"),
        section.getInt("max-concurrent-uploads"),
        section.getBytes("max-upload-bytes-per-hour"),
        maxMailboxDepth,
        maxMessageSizeInBytes);
  }

  /**
   * The total size of attachments with which a message can still be saved and sent. Base64 turns 57
   * bytes into a line of 78.
   */
  public long maxAttachmentsSizeInBytes() {
    long message = Math.min(maxUploadSizeInBytes, maxMessageSizeInBytes);
    return (message - Math.min(TEXT_RESERVE_IN_BYTES, message / 8)) / 78 * 57;
  }
}
