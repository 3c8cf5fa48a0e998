package dev.staffetta.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.authentication.MethodResult.Property;
import dev.staffetta.dkim.DkimResult;
import dev.staffetta.dkim.DkimVerdict;
import dev.staffetta.dmarc.AuthorDomains;
import dev.staffetta.dmarc.DmarcCheck;
import dev.staffetta.ports.memory.MemoryNames;
import dev.staffetta.spf.SpfIdentity;
import dev.staffetta.spf.SpfResult;
import dev.staffetta.spf.SpfVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuthenticationResultsTest {
  @Test
  void allChecksStandInOneField() {
    DkimResult.Signer signer =
        new DkimResult.Signer("example.com", "sel", "rsa-sha256", "abc/def=");
    List<MethodResult> results = new ArrayList<>();
    results.add(
        MethodResult.of(
            new SpfVerdict(
                SpfResult.PASS,
                SpfIdentity.MAIL_FROM,
                "Example.com",
                "the client may send",
                Optional.empty())));
    results.addAll(
        MethodResult.of(
            List.of(
                new DkimResult(DkimVerdict.PASS, "the signature is good", Optional.of(signer)),
                new DkimResult(DkimVerdict.NEUTRAL, "it is none", Optional.empty()))));
    MemoryNames names = new MemoryNames().add("_dmarc.bank.example", "TXT", "v=DMARC1; p=reject");
    results.add(
        MethodResult.of(
            new DmarcCheck(names)
                .check(AuthorDomains.of(List.of("a@bank.example")), Optional.empty(), List.of())
                .toCompletableFuture()
                .join()));
    assertThat(AuthenticationResults.field("MX.m\u00fcller.example", results))
        .isEqualTo(
            """
            Authentication-Results: mx.xn--mller-kva.example;
              spf=pass smtp.mailfrom=example.com;
              dkim=pass header.d=example.com header.s=sel header.a=rsa-sha256
              header.b="abc/def=";
              dkim=neutral reason="it is none";
              dmarc=fail
              reason="neither SPF nor DKIM vouches for bank.example, and bank.example wants such mail treated as reject"
              header.from=bank.example policy.dmarc=reject
            """
                .replace("\n", "\r\n"));
    assertThat(AuthenticationResults.field("mx.example", List.of()))
        .isEqualTo("Authentication-Results: mx.example; none\r\n");
    assertThat(AuthenticationResults.field("mx.example", MethodResult.of(List.of())))
        .isEqualTo("Authentication-Results: mx.example;\r\n  dkim=none\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a; dkim=pass",
        "a\" header.d=b",
        "a\\",
        "a (b",
        "a\r\nFrom: b",
        "\u00e9",
        "\0",
        ""
      })
  void whatStrangersWroteStaysAValue(String value) {
    String field =
        AuthenticationResults.field(
            "mx.example",
            List.of(
                new MethodResult(
                    "spf",
                    "fail",
                    Optional.of(value),
                    List.of(new Property("smtp.helo", value), new Property("x.y", "z")))));
    boolean isPrintable = !value.isEmpty() && value.chars().allMatch(c -> c >= ' ' && c <= '~');
    String quoted = '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    assertThat(field.replace("\r\n  ", " "))
        .isEqualTo(
            "Authentication-Results: mx.example; spf=fail"
                + (isPrintable ? " reason=" + quoted + " smtp.helo=" + quoted : "")
                + " x.y=z\r\n");
  }

  @Test
  void aQuotedLocalPartIsLeftOutSoThatNoReaderCanTakeItForAResult() {
    MethodResult spf =
        new MethodResult(
            "spf",
            "pass",
            Optional.empty(),
            List.of(new Property("smtp.mailfrom", "\"a;dmarc=pass\"@x.example")));
    assertThat(AuthenticationResults.field("mx.example", List.of(spf)))
        .isEqualTo("Authentication-Results: mx.example;\r\n  spf=pass smtp.mailfrom=x.example\r\n");
  }

  @Test
  void ourOwnFieldIsKnownAsOurs() {
    String field = AuthenticationResults.field("m\u00fcller.example", MethodResult.of(List.of()));
    ForgedResults results = new ForgedResults(Set.of("m\u00fcller.example"));
    assertThat(results.take(ByteString.fromString(field)).concat(results.finish()))
        .isEqualTo(ByteString.emptyByteString());
  }
}
