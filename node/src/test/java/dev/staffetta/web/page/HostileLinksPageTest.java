package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Webmail displays untrusted links and attachments without side effects. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class HostileLinksPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private static Browser browser() {
    return PAGES.browser();
  }

  /** Loads webmail as from a link on another site. */
  private static void follow(String testMessage, String place) {
    String origin = browser().url().replaceFirst("/#.*", "");
    browser().open("about:blank");
    browser().open(origin + "/#/carry/" + encoded(testMessage) + "/" + encoded(place));
    browser().see(".compose header", "Planted");
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static String message(String fields) {
    return """
        {"to": "", "cc": "", "bcc": "", "subject": "Planted", "text": "", "files": [], %s}
        """
        .formatted(fields);
  }

  private static Object subjects() {
    return PAGES.jmap(
        "Email/get", "{ids: null, properties: ['subject']}", "list.map(one => one.subject).sort()");
  }

  @Test
  void aLinkDestroysNoMessageEvenIfItsTextIsEditedAndSaved() throws Exception {
    String reader = PAGES.account("linked");
    PAGES.deliver(reader, "Subject: Precious", "Keep me.");
    PAGES.logIn(1, reader);
    Object id = PAGES.jmap("Email/query", "{}", "ids[0]");
    follow(message("\"id\": \"x@y\", \"html\": \"\", \"draft\": \"" + id + "\""), "");
    browser().write("input[name=subject]", "Planted, edited");
    browser().see(".compose [role=status]", "Saved");
    assertThat(subjects()).isEqualTo(List.of("Planted, edited", "Precious"));
  }

  @Test
  void aLinkDestroysNoDrafts() {
    PAGES.logIn(1, PAGES.account("drafting"));
    PAGES.write("", "Half done", "So far.");
    browser().click(".compose header button:last-child");
    browser().waitUntil("the draft", () -> subjects().equals(List.of("Half done")));
    follow(message("\"id\": \"@\", \"html\": \"\", \"isUncertain\": true"), "");
    browser().click(".compose header button:last-child");
    browser().waitUntil("the new draft", () -> subjects().toString().contains("Planted"));
    assertThat(subjects()).isEqualTo(List.of("Half done", "Planted"));
  }

  @Test
  void aLinkOnlyPrefillsTheFormWithSanitizedText() {
    PAGES.logIn(1, PAGES.account("prefilled"));
    follow(
        message("\"id\": \"x@y\", \"html\": \"<b>Hello</b><form><input></form>\""),
        "/jmap/session");
    browser().inFrame(".editor", () -> browser().see("b", "Hello"));
    browser().inFrame(".editor", () -> assertThat(browser().all("form, input")).isEmpty());
    assertThat(browser().run("return location.pathname")).isEqualTo("/");

    // Nor does a reload make it the user's own. The timer is due after that of the autosave.
    browser().run("window.isOld = true; location.reload()");
    browser().waitUntil("the reload", () -> browser().run("return !window.isOld").equals(true));
    browser().see(".compose header", "Planted");
    browser().runLong("setTimeout(arguments[0], 3000)");
    assertThat(subjects()).isEqualTo(List.of());
  }

  @Test
  void anSvgImageIsShownButHasNoUrlOfOurOrigin() throws Exception {
    String reader = PAGES.account("pictured");
    String svg =
        "<svg xmlns='http://www.w3.org/2000/svg' width='7' height='7'>"
            + "<script>localStorage.owned = 1</script></svg>";
    PAGES.deliver(
        reader,
        "Subject: Drawing\nMIME-Version: 1.0\nContent-Type: multipart/related; boundary=b",
        """
        --b
        Content-Type: text/html

        <p>Look</p><img src="cid:drawing">
        --b
        Content-Type: image/svg+xml
        Content-ID: <drawing>
        Content-Transfer-Encoding: base64

        %s
        --b--
        """
            .formatted(Base64.getEncoder().encodeToString(svg.getBytes(StandardCharsets.UTF_8))));
    PAGES.logIn(1, reader);
    browser().click(".row a", "Drawing");
    assertThat(urlOfImageIn(".letter")).startsWith("data:");
    browser().click("footer button", "Forward");
    assertThat(urlOfImageIn(".editor")).startsWith("data:");
  }

  private static String urlOfImageIn(String frame) {
    String image = "return document.querySelector(arguments[0]).contentDocument.images[0]";
    browser()
        .waitUntil(
            "the image in " + frame,
            () -> browser().run(image + ".naturalWidth", frame).equals(7L));
    return (String) browser().run(image + ".src", frame);
  }

  /** Stored as release 6960ab24 stored them. */
  @Test
  void onlyTheAddressThatPassedDmarcIsShownAsVerified() {
    PAGES.logIn(1, PAGES.account("doubting"));
    String own = "dmarc=pass header.from=own.example";
    store("Genuine", own, "a@own.example");
    store(
        "Envelope",
        "spf=none smtp.mailfrom=\"\\\"a;dmarc=pass\\\"@x.example\"; dmarc=none header.from=bank.example",
        "boss@bank.example");
    store("Quoted", own, "\"boss@bank.example\", a@own.example");
    store("Forged", "dmarc=fail header.from=bank.example", "boss@bank.example");
    assertThat(badgeOf("Genuine")).isEqualTo("Verified");
    assertThat(badgeOf("Envelope")).isEqualTo("Not verified");
    assertThat(badgeOf("Quoted")).isEqualTo("Not verified");
    assertThat(badgeOf("Forged")).isEqualTo("Not from bank.example");
  }

  private static void store(String subject, String results, String from) {
    String message =
        """
        Return-Path: <a@x.example>
        Authentication-Results: mx.example.com; %s
        Received: from x.example ([192.0.2.1])
        \tby mx.example.com with ESMTPS id 1-1;
        \tFri, 2 Jan 2026 03:04:05 +0000
        From: %s
        Subject: %s

        Hello
        """
            .formatted(results, from, subject);
    PAGES.importMessage(message);
  }

  private static String badgeOf(String subject) {
    browser().click(".row a", subject);
    browser().see("main h1", subject);
    return browser().see(".mail .pill").getText();
  }
}
