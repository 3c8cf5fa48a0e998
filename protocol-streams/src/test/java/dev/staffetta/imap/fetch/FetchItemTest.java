package dev.staffetta.imap.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.imap.fetch.FetchItem.BodySection;
import dev.staffetta.imap.fetch.FetchItem.Partial;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FetchItemTest {
  @Test
  void aSectionIsWrittenAsTheResponseNamesIt() {
    assertThat(body(MessageSection.whole())).hasToString("BODY[]");
    assertThat(body(MessageSection.of(List.of(), MessageSection.Specifier.HEADER)))
        .hasToString("BODY[HEADER]");
    assertThat(body(MessageSection.of(List.of(4, 1), MessageSection.Specifier.MIME)))
        .hasToString("BODY[4.1.MIME]");
    assertThat(body(MessageSection.of(List.of(4, 2, 2, 1), MessageSection.Specifier.ALL)))
        .hasToString("BODY[4.2.2.1]");
    assertThat(
            body(
                new MessageSection(
                    List.of(3),
                    MessageSection.Specifier.HEADER_FIELDS,
                    List.of("DATE", "X Y", "a\"b"))))
        .hasToString("BODY[3.HEADER.FIELDS (DATE \"X Y\" \"a\\\"b\")]");
  }

  @Test
  void theResponseNamesOnlyTheOffsetOfAPartialAndOmitsPeek() {
    assertThat(new BodySection(MessageSection.whole(), Optional.of(new Partial(0, 2048)), true))
        .hasToString("BODY[]<0>");
  }

  @Test
  void sectionsThatTheGrammarDoesNotKnowCannotBeMade() {
    assertThatThrownBy(() -> MessageSection.of(List.of(), MessageSection.Specifier.MIME))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> MessageSection.of(List.of(1), MessageSection.Specifier.HEADER_FIELDS))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> MessageSection.of(List.of(0), MessageSection.Specifier.ALL))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static BodySection body(MessageSection section) {
    return new BodySection(section, Optional.empty(), false);
  }
}
