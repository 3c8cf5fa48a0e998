package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.model.Refusal;
import java.util.List;

/**
 * A method-level error (RFC 8620 3.6.2): the call had no effect, unless the error type says
 * otherwise.
 */
public final class JmapMethodException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String type;
  private final List<String> arguments;

  /**
   * @param type as RFC 8620 3.6.2 or the method's own section names it
   * @param description a sentence for whoever writes the client
   */
  public JmapMethodException(String type, String description) {
    this(type, description, List.of());
  }

  private JmapMethodException(String type, String description, List<String> arguments) {
    super(description, null, false, false);
    this.type = type;
    this.arguments = List.copyOf(arguments);
  }

  /** An argument is missing, of another type, or may not be so. */
  public static JmapMethodException invalidArguments(String description) {
    return new JmapMethodException("invalidArguments", description);
  }

  /**
   * The same, of one that a program can find by its name.
   *
   * @param fault what is wrong with it, after its name
   */
  public static JmapMethodException invalidArgument(String name, String fault) {
    return new JmapMethodException("invalidArguments", name + " " + fault, List.of(name));
  }

  /** What a failed answer says, whatever it failed with. */
  public static JmapMethodException of(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof JmapMethodException error) {
        return error;
      }
      if (isFault(t)) {
        return new JmapMethodException("serverFail", "internal server error; see the server log");
      }
    }
    Refusal refusal = Refusal.of(failure);
    return new JmapMethodException(
        switch (refusal.code()) {
          case UNAVAILABLE, INUSE -> "serverUnavailable";
          case NOPERM -> "forbidden";
          case LIMIT, TOOBIG, OVERQUOTA -> "requestTooLarge";
          case NONEXISTENT, ALREADYEXISTS, CANNOT, LOOP -> "invalidArguments";
        },
        refusal.getMessage());
  }

  /** Whether it would be the same at the next attempt: the code is wrong, not the moment. */
  private static boolean isFault(Throwable failure) {
    return failure instanceof NullPointerException
        || failure instanceof ClassCastException
        || failure instanceof IndexOutOfBoundsException
        || failure instanceof IllegalArgumentException
        || failure instanceof ArithmeticException;
  }

  /** As RFC 8620 names it. */
  public String type() {
    return type;
  }

  /** The arguments of the response that is called {@code error}. */
  ObjectNode json() {
    ObjectNode json = JmapJson.object().put("type", type).put("description", getMessage());
    if (!arguments.isEmpty()) {
      json.set("arguments", JmapJson.strings(arguments));
    }
    return json;
  }
}
