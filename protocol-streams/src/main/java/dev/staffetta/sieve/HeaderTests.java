package dev.staffetta.sieve;

import dev.staffetta.mime.EncodedWords;
import java.util.ArrayList;
import java.util.List;

/** Tests of a header's fields as texts (RFC 5228 5.5 and 5.7). */
final class HeaderTests {
  private HeaderTests() {}

  static Condition exists(Arguments arguments) throws SyntaxFault {
    List<Text> names = names(arguments);
    return run -> {
      for (String name : Text.in(run, names)) {
        run.lookAtFieldNames();
        if (run.mail().header().stream().noneMatch(f -> f.name().equalsIgnoreCase(name))) {
          return false;
        }
      }
      return true;
    };
  }

  /** What cannot be a field's name is no error, and matches none (RFC 5228 2.4.2.2). */
  private static List<Text> names(Arguments arguments) throws SyntaxFault {
    List<Text> names = arguments.nextTexts("the names of fields");
    for (Text name : names) {
      name.constant()
          .filter(n -> n.isEmpty() || n.chars().anyMatch(c -> c <= ' ' || c > '~' || c == ':'))
          .ifPresent(n -> arguments.warn("no field has the name '" + Octets.text(n) + "'"));
    }
    return names;
  }

  static Condition header(Arguments arguments) throws SyntaxFault {
    FieldChoice choice = FieldChoice.of(arguments);
    Matching matching = Matching.of(arguments);
    List<Text> names = names(arguments);
    List<Text> keys = matching.keys(arguments);
    return run -> {
      List<String> values = new ArrayList<>();
      for (String value : choice.values(Text.in(run, names), run)) {
        run.look(value.length());
        values.add(Octets.of(EncodedWords.decode(value.strip())));
      }
      return matching.any(values, Text.in(run, keys), run);
    };
  }
}
