package dev.staffetta.imap.sort;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BaseSubjectTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Soup for lunch|Soup for lunch|false",
        "  Soup \t  for   lunch |Soup for lunch|false",
        "Re: Soup|Soup|true",
        "RE : fwd:Fw: Soup|Soup|true",
        "Re [2]: Soup|Soup|true",
        "Soup (fwd) (FWD) |Soup|true",
        "[kitchen] Soup|Soup|false",
        "[kitchen] [urgent] re: [more] Soup|Soup|true",
        "[kitchen]|[kitchen]|false",
        "[kitchen] [urgent]|[urgent]|false",
        "Re: [kitchen]|[kitchen]|true",
        "[Fwd: Re: Soup (fwd)]|Soup|true",
        "[fwd: [fwd: Soup]]|Soup|true",
        "Reheated soup|Reheated soup|false",
        "Re|Re|false",
        "Re:|''|true",
        "(fwd)|''|true",
        "[not closed|[not closed|false",
        "Re[x Soup|Re[x Soup|false",
        "Soup: re: lunch|Soup: re: lunch|false",
        "=?utf-8?q?Re:_Cr=C3=A8me?= =?utf-8?q?_br=C3=BBl=C3=A9e?=|Crème brûlée|true",
      })
  void replyAndForwardMarkersAreStripped(String subject, String base, boolean isReply) {
    BaseSubject read = BaseSubject.of(subject);
    assertThat(read.text()).isEqualTo(base);
    assertThat(read.isReply()).isEqualTo(isReply);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[a]", "re:", "[fwd:", "re [", "(fwd)", "[", "]", " ", "re[a]"})
  void aHugeSubjectIsParsedInLinearTime(String piece) {
    String subject = piece.repeat(200_000);
    Assertions.assertTimeoutPreemptively(
        Duration.ofSeconds(10), () -> BaseSubject.of(subject + "]").text());
  }

  @Test
  void anEmptySubjectHasAnEmptyBaseSubject() {
    assertThat(BaseSubject.of("").text()).isEmpty();
  }
}
