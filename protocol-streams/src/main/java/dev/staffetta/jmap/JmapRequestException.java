package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/**
 * A request-level error: the whole request is rejected with problem details (RFC 8620 3.6.1, RFC
 * 7807).
 */
public final class JmapRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String TYPES = "urn:ietf:params:jmap:error:";

  private final String type;
  private final int status;
  private final Optional<String> limit;

  private JmapRequestException(String type, int status, Optional<String> limit, String detail) {
    super(detail, null, false, false);
    this.type = type;
    this.status = status;
    this.limit = limit;
  }

  /** It uses what this server has not. */
  static JmapRequestException unknownCapability(String detail) {
    return new JmapRequestException("unknownCapability", 400, Optional.empty(), detail);
  }

  /** Its content is no JSON, or not of that type. */
  public static JmapRequestException notJson(String detail) {
    return new JmapRequestException("notJSON", 400, Optional.empty(), detail);
  }

  /** It is JSON of another form. */
  public static JmapRequestException notRequest(String detail) {
    return new JmapRequestException("notRequest", 400, Optional.empty(), detail);
  }

  /**
   * It is past a limit.
   *
   * @param name of the limit in the session object, such as {@code maxSizeRequest}
   */
  public static JmapRequestException limit(String name, String detail) {
    return new JmapRequestException("limit", 400, Optional.of(name), detail);
  }

  /** Of the HTTP response. */
  public int status() {
    return status;
  }

  /** The problem details. */
  public ObjectNode json() {
    ObjectNode json =
        JmapJson.object()
            .put("type", TYPES + type)
            .put("status", status)
            .put("detail", getMessage());
    limit.ifPresent(name -> json.put("limit", name));
    return json;
  }
}
