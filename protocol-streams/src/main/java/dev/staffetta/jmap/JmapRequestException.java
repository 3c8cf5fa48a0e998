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
    return new JmapRequestException(
        ERROR_TYPE_PREFIX + "unknownCapability", 400, Optional.empty(), detail);
  }

  /** The body is not JSON, or its content type is wrong. */
  public static JmapRequestException notJson(String detail) {
    return new JmapRequestException(ERROR_TYPE_PREFIX + "notJSON", 400, Optional.empty(), detail);
  }

  /** The body is JSON but not a Request object. */
  public static JmapRequestException notRequest(String detail) {
    return new JmapRequestException(
        ERROR_TYPE_PREFIX + "notRequest", 400, Optional.empty(), detail);
  }

  /**
   * The request exceeds a limit.
   *
   * @param name the limit's name in the session object, such as {@code maxSizeRequest}
   */
  public static JmapRequestException limit(String name, String detail) {
    return new JmapRequestException(ERROR_TYPE_PREFIX + "limit", 400, Optional.of(name), detail);
  }

  /** A temporary error, for which JMAP has no type of its own (RFC 7807 4.2). */
  public static JmapRequestException unavailable(String detail) {
    return new JmapRequestException("about:blank", 503, Optional.empty(), detail);
  }

  /** The HTTP status code. */
  public int status() {
    return status;
  }

  /** The problem details. */
  public ObjectNode json() {
    ObjectNode json =
        JmapJson.object().put("type", type).put("status", status).put("detail", getMessage());
    limitName.ifPresent(name -> json.put("limit", name));
    return json;
  }
}
