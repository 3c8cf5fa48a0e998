package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages from common mail clients render as their senders intended. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class MessageRenderingPageTest {
  private static final String HTML =
      """

      MIME-Version: 1.0
      Content-Type: text/html; charset=utf-8
      Content-Transfer-Encoding: 8bit\
      """;
  private static final String PICTURE = "R0lGODlhAQABAAAAACwAAAAAAQABAAA=";

  /** A quote depth at which further indentation would shrink the text. */
  private static final int QUOTES = 100;

  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  @BeforeAll
  static void getMail() throws Exception {
    String reader = PAGES.account("curious");
    PAGES.deliver(reader, "Subject: Newsletter" + HTML, message("newsletter"));
    PAGES.deliver(reader, "Subject: Word" + HTML, message("word"));
    PAGES.deliver(
        reader,
        "Subject: Quotes" + HTML,
        "<p>I agree.</p>"
            + "<blockquote type=\"cite\">So do I.".repeat(QUOTES)
            + "</blockquote>".repeat(QUOTES));
    PAGES.deliver(
        reader,
        "Subject: Picture\nMIME-Version: 1.0\nContent-Type: image/gif\n"
            + "Content-Transfer-Encoding: base64\nContent-Disposition: inline; filename=dot.gif",
        PICTURE);
    PAGES.logIn(1, reader);
  }

  private static String message(String name) throws IOException {
    try (InputStream in =
        MessageRenderingPageTest.class.getResourceAsStream("/letters/" + name + ".html")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void open(String subject, String text) {
    PAGES.browser().click(".row a", subject);
    PAGES.browser().see("main h1", subject);
    PAGES.browser().inFrame(".letter", () -> PAGES.browser().see("body", text));
  }

  /** Evaluates a script with the open message's document as {@code page}. */
  private static Object ask(String script) {
    return PAGES
        .browser()
        .run("const page = document.querySelector('.letter').contentDocument; return " + script);
  }

  @Test
  void tableLayoutIsKeptWhileImagesAreBlocked() {
    open("Newsletter", "Two");
    PAGES
        .browser()
        .waitUntil(
            "a table in the middle",
            () ->
                ask("""
                [page.querySelector('.middle').getBoundingClientRect()]
                  .map(({left, width}) => width === 500
                    && Math.abs(2 * left + width - page.documentElement.clientWidth) < 2)[0]
                """)
                    .equals(true));
    PAGES
        .browser()
        .waitUntil(
            "the room of a picture",
            () ->
                ask("[page.querySelector('.large').clientWidth,"
                        + " page.querySelector('.large').clientHeight]")
                    .equals(List.of(500L, 200L)));
  }

  @Test
  void wordStylesInCommentsApplyAndNoLinkPointsIntoWebmail() {
    open("Word", "here are the figures");
    assertThat(ask("getComputedStyle(page.querySelector('.MsoNormal')).marginTop"))
        .isEqualTo("0px");
    assertThat(ask("[...page.links].map(link => link.href)"))
        .isEqualTo(List.of("https://posta.example/"));
  }

  @Test
  void quotedTextIsCollapsedAndStaysLegible() {
    open("Quotes", "I agree.");
    PAGES.browser().inFrame(".letter", () -> PAGES.browser().click("summary"));
    PAGES.browser().inFrame(".letter", () -> PAGES.browser().see("blockquote", "So do I."));
    assertThat(ask("page.documentElement.scrollWidth <= page.documentElement.clientWidth"))
        .isEqualTo(true);
    assertThat(ask("page.body.style.zoom")).isEqualTo("");
  }

  @Test
  void aMessageWithOnlyAnImageShowsTheImage() {
    PAGES.browser().click(".row a", "Picture");
    PAGES.browser().see(".picture img");
    PAGES
        .browser()
        .waitUntil(
            "the picture",
            () ->
                PAGES
                    .browser()
                    .run("return document.querySelector('.picture img').naturalWidth")
                    .equals(1L));
  }
}
