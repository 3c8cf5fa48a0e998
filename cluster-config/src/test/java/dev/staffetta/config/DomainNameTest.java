package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainNameTest {
  @ParameterizedTest
  @CsvSource({
    "Example.COM, example.com",
    "müller.example, xn--mller-kva.example",
    "MÜLLER.example, xn--mller-kva.example",
    "mu\u0308ller.example, xn--mller-kva.example",
    "XN--MLLER-KVA.example, xn--mller-kva.example",
    ".müller.example, .xn--mller-kva.example",
    "例え.テスト, xn--r8jz45g.xn--zckzah",
    "[IPv6:2001:DB8::1], [ipv6:2001:db8::1]",
    "*, *",
  })
  void differentSpellingsNormalizeToTheSameDomain(String written, String kept) {
    assertThat(DomainName.normalize(written)).isEqualTo(kept);
    assertThat(DomainName.normalize(kept)).isEqualTo(kept);
  }

  @Test
  void invalidDomainIsLowercasedButNotEncoded() {
    assertThat(DomainName.normalize("Ü..x")).isEqualTo("ü..x");
    assertThat(DomainName.normalize("Ü" + "x".repeat(300))).isEqualTo("ü" + "x".repeat(300));
    assertThat(DomainName.normalize("")).isEmpty();
  }
}
