package dev.staffetta.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.authentication.MethodResult.Property;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParsedResultsTest {
  @Test
  void commentsVersionsAndQuotedStringsHideNoResultAndAddNone() {
    String value =
        " mx.example (a; dmarc=pass (nested \\) ;)) 1;\r\n SPF (x) / 1 = Fail reason=\"a; b=c\""
            + " smtp . mailfrom = \"a;dmarc=pass\"@x.example (y); dkim=none";
    assertThat(ParsedResults.parse(value))
        .contains(
            new ParsedResults(
                "mx.example",
                List.of(
                    new MethodResult(
                        "spf",
                        "fail",
                        Optional.of("a; b=c"),
                        List.of(new Property("smtp.mailfrom", "a;dmarc=pass@x.example"))),
                    new MethodResult("dkim", "none", Optional.empty(), List.of()))));
    assertThat(ParsedResults.parse("mx.example; none"))
        .contains(new ParsedResults("mx.example", List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a; dmarc=pass", "a\" x.y=b", "a\\", "a (b", ")", "\"", "\\\"; x=y"})
  void whatIsWrittenIsReadBack(String text) {
    List<MethodResult> results =
        List.of(
            new MethodResult(
                "dkim", "fail", Optional.of(text), List.of(new Property("header.s", text))));
    String field = AuthenticationResults.field("mx.example", results);
    assertThat(ParsedResults.parse(field.substring(field.indexOf(':') + 1)))
        .contains(new ParsedResults("mx.example", results));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "mx",
        "mx;",
        "; dmarc=pass",
        "mx; dmarc",
        "mx; dmarc=pass (a",
        "mx; dmarc=pass a.b=\"c",
        "mx; dmarc=pass a.b=",
        "mx; dmarc=pass )"
      })
  void aMalformedFieldHasNoResults(String value) {
    assertThat(ParsedResults.parse(value)).isEmpty();
  }
}
