package dev.staffetta.memory;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Requests that each account sends at once; see {@code memory/web-loads.txt}. */
record WebLoad(String name, int perAccount, String success, String request) {
  private static final Pattern REPEAT = Pattern.compile("(?s)<<(\\d+)([*,])(.*?)>>(?!>)");
  private static final Pattern VARIABLE = Pattern.compile("\\$([A-Z_]{2,})");
  private static final String LINE =
      "Some+words+that+fill+a+line+of+72+characters+and+are+valid+as+Base64+too";
  private static final Map<String, String> CONSTANTS =
      Map.of(
          "LINE", LINE,
          "PARAGRAPH", LINE.repeat(45),
          "EVENT",
              "BEGIN:VCALENDAR~VERSION:2.0~BEGIN:VEVENT~DTSTART:20400101T090000Z~DURATION:PT1H",
          "END", "END:VEVENT~END:VCALENDAR~",
          "RANGE", "start='20400101T000000Z' end='20400301T000000Z'",
          "NODES", "<<99000*<d:x/>>>",
          "TOO_MUCH", "{'a':[<<300000,[]>>]}");

  static List<WebLoad> table() throws IOException {
    return Resources.readLines(
            Resources.getResource("memory/web-loads.txt"), StandardCharsets.UTF_8)
        .stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> Splitter.on(" | ").splitToList(line))
        .map(row -> new WebLoad(row.get(0), Integer.parseInt(row.get(1)), row.get(2), row.get(3)))
        .toList();
  }

  /**
   * The most objects that a standard method takes (RFC 8620 5), and a request of the largest size
   * whose text is in the argument that it works on. Empty for other methods.
   */
  static List<WebLoad> ofStandardMethod(String method) {
    String text = "€<<10400000*x>>";
    List<String> arguments =
        switch (method.substring(method.indexOf('/') + 1)) {
          case "get" -> List.of("'ids':[<<1000,'I#$LINE'>>]", "'ids':[],'properties':['%s']");
          case "changes" -> List.of("'sinceState':'0','maxChanges':1000000", "'sinceState':'%s'");
          case "query" -> List.of("'calculateTotal':true", "'filter':{'text':'%s'}");
          case "queryChanges" -> List.of("'sinceQueryState':'0'", "'sinceQueryState':'%s'");
          case "set" ->
              List.of("'create':{<<1000,'c#':{'$LINE':1}>>}", "'create':{'c':{'name':'%s'}}");
          case "copy" ->
              List.of(
                  "'fromAccountId':'$ACCOUNT','blobIds':[<<1000,'I#'>>],'create':{<<1000,'c#':{}>>}",
                  "'fromAccountId':'%s'");
          default -> List.of();
        };
    String call = method + " {'accountId':'$ACCOUNT',%s}";
    String answered = "200.*methodResponses(?!.*server(Fail|Unavailable))";
    return arguments.isEmpty()
        ? List.of()
        : List.of(
            new WebLoad(method + " most objects", 8, answered, call.formatted(arguments.get(0))),
            new WebLoad(
                method + " most text",
                1,
                answered,
                call.formatted(arguments.get(1).formatted(text))));
  }

  /** An operation of webmail's calendar whose response is small, with the largest tree. */
  static WebLoad ofCalendarOperation(String operation) {
    return new WebLoad(
        "calendar/" + operation,
        8,
        "(200|403|404|412)",
        "POST /calendar/" + operation + " {'calendar':'none','a':[<<149000,[]>>]}");
  }

  boolean isQuick() {
    return name.startsWith("*");
  }

  /** The method, report, operation or route. */
  String covers() {
    return name.replaceAll("^\\*| .*", "");
  }

  boolean isSuccess(String outcome) {
    return matches(success.replaceAll(" or .*", ""), outcome);
  }

  boolean isExpected(String outcome) {
    return matches(success.replace(" or ", "|"), outcome);
  }

  String expand(Map<String, String> variables) {
    String template =
        VARIABLE
            .matcher(request)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        Optional.ofNullable(CONSTANTS.get(found.group(1)))
                            .orElseGet(() -> variables.get(found.group(1)))))
            .replace('\'', '"')
            .replace("~", "\r\n");
    StringBuilder text = new StringBuilder();
    Matcher repeat = REPEAT.matcher(template);
    while (repeat.find()) {
      repeat.appendReplacement(text, "");
      int count = Integer.parseInt(repeat.group(1));
      String item = repeat.group(3) + (repeat.group(2).equals(",") ? "," : "");
      if (item.contains("#")) {
        for (int i = 0; i < count; i++) {
          text.append(item.replace("#", Integer.toString(i)));
        }
      } else {
        text.append(item.repeat(count));
      }
      text.setLength(text.length() - (repeat.group(2).equals(",") ? 1 : 0));
    }
    return repeat.appendTail(text).toString();
  }

  @Override
  public String toString() {
    return name;
  }

  private static boolean matches(String pattern, String outcome) {
    return Pattern.compile(pattern.replace('\'', '"'), Pattern.DOTALL).matcher(outcome).lookingAt();
  }
}
