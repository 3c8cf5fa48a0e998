package dev.staffetta.sieve;

import dev.staffetta.mime.EncodedWords;
import java.util.ArrayList;
import java.util.List;

/** Tests of a header's fields as texts (RFC 5228 5.5 and 5.7). */
final class HeaderConditions {
  private HeaderConditions() {}

  static SieveCondition exists(SieveArguments arguments) throws SieveSyntaxException {
    List<SieveString> names = names(arguments);
    return run -> {
      for (String name : SieveString.expand(run, names)) {
        run.lookAtFieldNames();
        if (run.mail().header().stream().noneMatch(f -> f.name().equalsIgnoreCase(name))) {
          return false;
        }
      }
      return true;
    };
  }

  /** What cannot be a field's name is no error, and matches none (RFC 5228 2.4.2.2). */
  private static List<SieveString> names(SieveArguments arguments) throws SieveSyntaxException {
    List<SieveString> names = arguments.nextTexts("header names");
    for (SieveString name : names) {
      name.constant()
          .filter(n -> n.isEmpty() || n.chars().anyMatch(c -> c <= ' ' || c > '~' || c == ':'))
          .ifPresent(n -> arguments.warn("invalid header name '" + OctetStrings.text(n) + "'"));
    }
    return names;
  }

  static SieveCondition header(SieveArguments arguments) throws SieveSyntaxException {
    HeaderFieldSelector choice = HeaderFieldSelector.of(arguments);
    SieveMatcher matching = SieveMatcher.of(arguments);
    List<SieveString> names = names(arguments);
    List<SieveString> keys = matching.keys(arguments);
    return run -> {
      List<String> values = new ArrayList<>();
      for (String value : choice.values(SieveString.expand(run, names), run)) {
        run.chargeOctets(value.length());
        values.add(OctetStrings.of(EncodedWords.decode(value.strip())));
      }
      return matching.matchesAny(values, SieveString.expand(run, keys), run);
    };
  }
}
