package dev.staffetta.sieve;

import dev.staffetta.sieve.SieveMessage.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Which fields of a header a test looks at: all of some names, or one of them (RFC 5260 6).
 *
 * @param index from 1; empty: all
 * @param isLast whether it counts from the last
 */
record HeaderFieldSelector(Optional<Long> index, boolean isLast) {
  /** Takes {@code :index} and {@code :last}. */
  static HeaderFieldSelector of(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(":index", SieveExtension.INDEX);
    arguments.requireExtension(":last", SieveExtension.INDEX);
    Optional<Long> index = arguments.number(":index");
    boolean isLast = arguments.flag(":last");
    if (isLast && index.isEmpty()) {
      throw arguments.syntaxError("requires ':index' with ':last'");
    }
    if (index.filter(i -> i == 0).isPresent()) {
      throw arguments.syntaxError("requires an index of 1 or more");
    }
    return new HeaderFieldSelector(index, isLast);
  }

  /** The values of those that a mail has, as {@link Field} keeps them, in order. */
  List<String> values(List<String> names, SieveExecution run) throws SieveRuntimeException {
    List<String> values = new ArrayList<>();
    List<Field> header = run.mail().header();
    int length = 0;
    for (String name : names) {
      run.lookAtFieldNames();
      for (Field field : header) {
        if (field.name().equalsIgnoreCase(name)) {
          length += field.value().length() + 1;
          if (length > SieveLimits.LIST) {
            throw new SieveRuntimeException(
                "a test selects more than " + SieveLimits.LIST + " octets of header fields");
          }
          values.add(field.value());
        }
      }
    }
    if (index.isEmpty()) {
      return values;
    }
    if (index.get() > values.size()) {
      return List.of();
    }
    if (isLast) {
      Collections.reverse(values);
    }
    return List.of(values.get((int) (index.get() - 1)));
  }
}
