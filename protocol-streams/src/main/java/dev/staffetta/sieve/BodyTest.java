package dev.staffetta.sieve;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Tests of a mail's body (RFC 5173). */
final class BodyTest {
  private BodyTest() {}

  static Condition of(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.BODY, "body");
    List<Text> types = arguments.texts(":content");
    boolean isRaw = arguments.flag(":raw");
    boolean isText = arguments.flag(":text");
    if ((isRaw ? 1 : 0) + (isText ? 1 : 0) + (types.isEmpty() ? 0 : 1) > 1) {
      throw arguments.fault("takes one of ':raw', ':text' and ':content'");
    }
    // RFC 5173 6: wildcards of this test set no variables.
    Matching matching = Matching.of(arguments).forgetful();
    List<Text> keys = matching.keys(arguments);
    return run -> {
      MailBody body = run.mail().body();
      List<String> values;
      if (isRaw) {
        values = body.raw().stream().toList();
      } else if (types.isEmpty()) {
        values = octets(body.texts(), run);
      } else {
        List<String> wanted = Text.in(run, types);
        for (String type : wanted) {
          run.look((type.length() + 1) * body.parts().size());
        }
        values = octets(parts(body, wanted), run);
      }
      return matching.any(values, Text.in(run, keys), run);
    };
  }

  private static List<String> parts(MailBody body, List<String> types) {
    return body.parts().stream()
        .filter(part -> types.stream().anyMatch(type -> isOfType(part.type(), type)))
        .map(MailBody.Part::text)
        .toList();
  }

  private static List<String> octets(List<String> texts, Run run) throws RunFault {
    List<String> octets = new ArrayList<>();
    for (String text : texts) {
      run.look(text.length());
      octets.add(Octets.of(text));
    }
    return octets;
  }

  /**
   * RFC 5173 5.2: an empty text means all types, one without a slash all of its subtypes. What has
   * a slash at an end, or two, means none.
   */
  private static boolean isOfType(String type, String wanted) {
    String name = wanted.toLowerCase(Locale.ROOT);
    return name.isEmpty()
        || (name.indexOf('/') < 0 ? type.startsWith(name + "/") : type.equals(name));
  }
}
