package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The compose form, signatures, snooze and the marks in the list. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class WritingPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private static final String SEND = ".compose .first";
  private final List<String> defects = new ArrayList<>();

  @AfterEach
  void everyScreenWasAccessible() {
    assertThat(defects).isEmpty();
  }

  @Test
  void aReplySitsBelowItsMessageAndQuotesOutlookWithSingleSpacing() throws Exception {
    String user = PAGES.account("replying");
    PAGES.deliver(
        user,
        "Subject: Budget\nContent-Type: text/html",
        "<style>p.MsoNormal{margin:0}</style>\n<div>\n<p class=MsoNormal>One</p>\n<p class=MsoNormal>Two</p>\n<p class=MsoNormal>&nbsp;</p>\n<p class=MsoNormal>See attached</p>\n</div>");
    PAGES.logIn(1, user);
    browser().click(".row a", "Budget");
    browser().see(".conversation:focus");
    browser().click("footer button", "Reply");
    browser()
        .inFrame(
            ".editor",
            () -> assertThat(browser().see("p", "Two").getCssValue("margin-top")).isEqualTo("0px"));
    assertThat(
            browser()
                .run(
                    "const box = s => document.querySelector(s).getBoundingClientRect(); return box('.compose').top >= box('.conversation').bottom"))
        .isEqualTo(true);
    browser().click("[title='Numbered list']");
    browser().pressKey("Nails" + Keys.ENTER);
    browser().click("[title='Text colour']");
    inspect("reply");
    browser().click("[title=Red]");
    browser().pressKey("Paint");
    browser().click("[title=Minimize]");
    browser().seeNo(".editor", "");
    inspect("minimized");
    browser().click("[title='Continue writing']");
    browser().click("[title='Full size']");
    browser().click(SEND);
    browser().see(".row [aria-label=Answered]");
    assertThat(sent("bodyValues"))
        .contains(
            "1. Nails\\n2. Paint\\n", "> One\\n> Two\\n>\\n> See attached", "<ol>", "#c5221f");

    browser().pressKey("s");
    browser().click(".conversation .menu summary");
    browser().pressKey(Keys.ESCAPE);
    browser().see(".menu:not([open]) summary:focus");
    browser().pressKey(Keys.ESCAPE);
    browser().see(".row a:focus");
    PAGES.deliver(user, "Subject: Plain", "No star.");
    browser().see(".row", "Plain");
    browser().click(".folders a", "Starred");
    browser().see(".list h1", "Starred");
    browser().see(".row", "Budget");
    browser().seeNo(".row", "Plain");
    browser().see(".storage", "KiB");
    inspect("starred");
  }

  @Test
  void omissionsAreConfirmedAndARefusalNamesItsRecipient() throws Exception {
    String user = PAGES.account("chips");
    PAGES.logIn(1, user);
    PAGES.write("", "", "The plan is attached.");
    browser().click("input[name=to]");
    browser()
        .press(
            "Doe, Jane <" + user + ">, extra@example.com nobody@example.co;",
            Keys.BACK_SPACE,
            "m,");
    browser().pressKey("" + Keys.ARROW_LEFT + Keys.ARROW_LEFT + Keys.DELETE);
    assertThat(PAGES.recipients()).containsExactly("Doe, Jane " + user, "nobody@example.com");
    browser().click(SEND);
    browser().see("dialog", "The subject is empty. The text mentions an attachment");
    browser().click("dialog button", "Cancel");
    browser().click(SEND + ":focus");
    browser().click("dialog button", "Send anyway");
    browser().see(".compose [role=alert]", "No such address: nobody@example.com");
    browser().see(".chip.bad", "nobody@example.com");
    inspect("refused");
    browser().run("localStorage.setItem('staffetta-language', 'he')");
    browser().reload();
    browser().inFrame(".editor", () -> browser().click("body[contenteditable]"));
    inspect("hebrew");
    browser().pressKey(Keys.ESCAPE);
    browser().seeNo(".compose", "");
  }

  @Test
  void theSettingsShowAndRemoveTheBccAndReplyToOfAnIdentity() throws Exception {
    PAGES.logIn(1, PAGES.account("copied"));
    Object id = PAGES.jmap("Identity/get", "{ids: null}", "list[0].id");
    String addresses =
        "{bcc: [{email: 'copy@far.example'}], replyTo: [{email: 'reply@far.example'}]}";
    PAGES.jmap("Identity/set", "{update: {'%s': %s}}".formatted(id, addresses), "newState");

    browser().click(".user");
    browser().see(".identities [data-field=bcc]", "copy@far.example");
    browser().see(".identities [data-field=replyTo]", "reply@far.example");
    inspect("bcc");
    browser().click(".identities [data-field=bcc] button");
    browser().seeNo(".identities [data-field=bcc]", "");

    assertThat(
            PAGES.jmap(
                "Identity/get",
                "{ids: null}",
                "list.map(each => `${each.bcc} ${each.replyTo.length}`)[0]"))
        .isEqualTo("null 1");
  }

  @Test
  void aSignatureLeavesWithItsLinkAndItsLogoAsAPart() throws Exception {
    String user = PAGES.account("logo");
    PAGES.logIn(1, user);
    browser().click(".user");
    browser().write(".identities textarea", "Anna, ");
    browser().click(".identities button", "Add links");
    browser().inFrame(".signature-editor iframe", () -> browser().click("body", "Anna"));
    browser().click(".signature-editor [title=Link]");
    browser().write("dialog [name=url]", "https://acme.example/");
    browser().write("dialog [name=text]", "Acme");
    browser().click("dialog .first");
    browser().inFrame(".signature-editor iframe", () -> browser().see("a", "Acme"));
    browser()
        .choose(".signature-editor input", Path.of("src/test/resources/letters/clients/photo.png"));
    browser().inFrame(".signature-editor iframe", () -> browser().see("img"));
    browser().click(".signature-editor .first");
    inspect("signature");
    browser().click(".folders .write");
    browser().inFrame(".editor", () -> browser().see(".signature img"));
    browser().pressKey(Keys.ESCAPE);
    browser().see(".write:focus");

    browser().click(".folders a", "Inbox");
    browser().see(".empty");
    PAGES.write(user, "Signed", "Hello");
    browser().see(".compose [role=status]", "Saved");
    browser().click(SEND);
    browser().see(".notice", "Sent");

    assertThat(sent("bodyValues"))
        .contains("Acme <https://acme.example/>", "cid:logo-")
        .doesNotContain("data:");
    assertThat(sent("attachments.map(part => part.disposition)")).isEqualTo("[\"inline\"]");
    assertThat(PAGES.jmap("Email/query", "{}", "ids.length"))
        .as("a signature alone makes no draft")
        .isEqualTo(1L);
  }

  @Test
  void aMessageIsForwardedWholeAndItsFilesAreDownloadedTogether(@TempDir Path folder)
      throws Exception {
    String user = PAGES.account("zipping");
    String part =
        "--m\nContent-Type: application/pdf\nContent-Disposition: attachment; filename=\"../a.pdf\"\n\n";
    PAGES.deliver(
        user,
        "Subject: Plans\nContent-Type: multipart/mixed; boundary=m",
        "--m\n\nTwo files.\n" + part + "one\n" + part + "two\n--m--");
    PAGES.logIn(1, user);
    browser().click(".row a", "Plans");
    browser().saveDownloadsIn(folder);
    browser().click(".download-all button");
    Path file = folder.resolve("Plans.zip");
    browser().waitUntil("the download", () -> file.toFile().length() > 0);
    // ZipFile reads the directory, and ZipInputStream verifies the checksums.
    try (ZipFile directory = new ZipFile(file.toFile());
        ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      assertThat(directory.stream().map(ZipEntry::getName)).hasSize(2).doesNotHaveDuplicates();
      for (String content : List.of("one", "two")) {
        assertThat(zip.getNextEntry().getName()).endsWith(".pdf").doesNotContain("/");
        assertThat(zip.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo(content);
      }
    }

    browser().click(".mail .menu summary");
    browser().click(".menu button", "Forward as attachment");
    browser().write("input[name=to]", user);
    browser().see(".compose [role=status]", "Saved");
    inspect("forward");
    browser().click(SEND);
    browser().see(".row [aria-label=Forwarded]");
    assertThat(sent("attachments")).contains("Plans.eml", "message/rfc822").doesNotContain("pdf");
  }

  @Test
  void aSnoozedMessageReturnsToTheTopUntilItIsRead() throws Exception {
    String user = PAGES.account("snoozing");
    PAGES.logIn(1, user);
    PAGES.jmap(
        "Email/set",
        "{create: {a: {mailboxIds: {F1: true}, subject: 'Older', receivedAt: '2020-01-01T00:00:00Z'}}}",
        "accountId");
    PAGES.deliver(user, "Subject: Newer", "Now.");
    browser().see(".row", "Newer");
    browser().click(".row a", "Older");
    browser().click(".tools [title^=Snooze]");
    inspect("snooze");
    browser().click("dialog .first");
    browser().seeNo("dialog", "");
    browser().seeNo(".row", "Older");
    browser().click(".folders a", "Snoozed");
    browser().click(".row a", "Older");
    browser().see(".ask", "Snoozed until");
    inspect("snoozed");
    browser().click(".folders a", "Inbox");

    Object id = PAGES.jmap("Snooze/get", "{}", "list[0].id");
    assertThat(
            PAGES.jmap(
                "Snooze/set",
                "{create: {a: {emailId: '" + id + "', until: new Date(Date.now() + 4000)}}}",
                "created.a.id"))
        .isEqualTo(id);

    browser().click(".row.unseen-mail[aria-posinset='1'] a", "Reminder");
    browser().seeNo(".row", "Reminder");
    browser().pressKey(Keys.ESCAPE);
    browser().see(".row[aria-posinset='2']", "Older");
  }

  @Test
  void aSuggestionDoesNotReplaceAWholeAddress() throws Exception {
    String user = PAGES.account("exact");
    PAGES.deliver(user, "From: bob@posta.example.test\nSubject: Hi", "Hi");
    PAGES.logIn(1, user);
    browser().click(".folders .write");
    browser().write("input[name=to]", "bob@posta.example");
    browser().see(".offered li", "bob@posta.example.test");
    browser().press(Keys.ENTER, "bob", Keys.ENTER);
    assertThat(PAGES.recipients()).containsExactly("bob@posta.example", "bob@posta.example.test");
  }

  @Test
  void aVacationThatEndsBeforeItBeginsIsRefused() {
    PAGES.logIn(1, PAGES.account("backwards"));
    browser().click(".user");
    browser()
        .run(
            "arguments[0].from.value = '2030-05-02'; arguments[0].to.value = '2030-05-01'",
            browser().see(".away"));
    browser().click(".away .first");
    browser().see(".away [role=alert]", "The last day cannot be before the first day.");
    assertThat(
            PAGES.jmap(
                "VacationResponse/set",
                "{update: {singleton: {fromDate: '2030-05-02T00:00:00Z', toDate: '2030-05-01T00:00:00Z'}}}",
                "notUpdated.singleton.type"))
        .isEqualTo("invalidProperties");
  }

  private static Browser browser() {
    return PAGES.browser();
  }

  /** A property of the submitted message, as JSON. */
  private static String sent(String property) {
    Object id = PAGES.jmap("EmailSubmission/get", "{}", "list[0].emailId");
    return (String)
        PAGES.jmap(
            "Email/get",
            "{ids: ['" + id + "'], fetchAllBodyValues: true}",
            "list.map(one => JSON.stringify(one." + property + "))[0]");
  }

  private void inspect(String name) throws IOException {
    for (String scheme : List.of("light", "dark")) {
      browser().emulate(scheme, "Europe/Rome", "en");
      browser().resize(scheme.equals("light") ? 1320 : 390, 760);
      Axe.complaints(browser()).forEach(each -> defects.add(name + ", " + scheme + ": " + each));
      browser().screenshots(name + "-" + scheme);
    }
    browser().emulateNothing();
    browser().resizeBack();
  }
}
