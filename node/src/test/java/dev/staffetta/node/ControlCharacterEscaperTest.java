package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ControlCharacterEscaperTest {
  @Test
  void printableTextIsUnchanged() {
    String text = "Grüße, שלום, नमस्ते, 日本語, 👩\u200d🚀, \\u001b <a@example.com>";
    assertThat(ControlCharacterEscaper.escape(text)).isEqualTo(text);
  }

  @Test
  void controlAndFormatCharactersAreEscaped() {
    assertThat(ControlCharacterEscaper.escape("\u001b[2J \u0007 \r\n \t \u007f \u009b \u0085"))
        .isEqualTo("\\u001b[2J \\u0007 \\u000d\\u000a \\u0009 \\u007f \\u009b \\u0085");
    assertThat(
            ControlCharacterEscaper.escape(
                "\u202e \u2066 \u200f \u061c \ufeff \u2028 \u00ad \ud800"))
        .isEqualTo("\\u202e \\u2066 \\u200f \\u061c \\ufeff \\u2028 \\u00ad \\ud800");
    // A Unicode tag character, an invisible counterpart of an ASCII character.
    assertThat(ControlCharacterEscaper.escape(Character.toString(0xe0041)))
        .isEqualTo("\\udb40\\udc41");
    assertThat(ControlCharacterEscaper.escapeLines("a\nb\r")).isEqualTo("a\nb\\u000d");
  }
}
