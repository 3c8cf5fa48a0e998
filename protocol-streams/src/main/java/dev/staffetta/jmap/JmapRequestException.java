package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/**
 * A request-level error: the whole request is rejected with problem details (RFC 8620 3.6.1, RFC
 * 7807).
 */
public final class JmapRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String ERROR_TYPE_PREFIX = "urn:ietf:params:jmap:error:";

  private final String type;
  private final int status;
  private final Optional<String> limitName;

  private JmapRequestException(String type, int status, Optional<String> limitName, String detail) {
    super(detail, null, false, false);
    this.type = type;
    this.status = status;
    this.limitName = limitName;
  }

  /** The request uses a capability that this server does not support. */
  public static JmapRequestException unknownCapability(String detail) {
    return new JmapRequestException("unknownCapability", 400, Optional.empty(), detail);
  }

  /** The body is not JSON, or its content type is wrong. */
  public static JmapRequestException notJson(String detail) {
    return new JmapRequestException("notJSON", 400, Optional.empty(), detail);
  }

  /** The body is JSON but not a Request object. */
  public static JmapRequestException notRequest(String detail) {
    return new JmapRequestException("notRequest", 400, Optional.empty(), detail);
  }

  /**
   * The request exceeds a limit.
   *
   * @param name the limit's name in the session object, such as {@code maxSizeRequest}
   */
  public static JmapRequestException limit(String name, String detail) {
    return new JmapRequestException("limit", 400, Optional.of(name), detail);
  }

  /** The HTTP status code. */
  public int status() {
    return status;
  }

  /** The problem details. */
  public ObjectNode json() {
    ObjectNode json =
        JmapJson.object()
            .put("type", ERROR_TYPE_PREFIX + type)
            .put("status", status)
            .put("detail", getMessage());
    limitName.ifPresent(name -> json.put("limit", name));
    return json;
  }
}
