package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Webmail never loses what was written, and says truthfully where it is. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class DraftsPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private static final String CLOSE = ".compose header button:last-child";
  private static final String SEND = ".compose .first";

  private static Browser browser() {
    return PAGES.browser();
  }

  private static String logIn(String name) {
    String user = PAGES.account(name);
    PAGES.logIn(1, user);
    return user;
  }

  /** Waits until the account has just these messages, each as kind, subject, text and files. */
  private static void awaitMessages(String... expected) {
    String summary =
        """
        list.map(one => [one.keywords.$draft ? 'draft' : 'sent', one.subject, one.preview,
          ...one.attachments.map(part => part.name)].join('|')).sort()""";
    browser()
        .waitUntil(
            List.of(expected).toString(),
            () -> List.of(expected).equals(PAGES.jmap("Email/get", "{ids: null}", summary)));
  }

  /**
   * Passes the page's requests that contain a text through a JavaScript function of the request's
   * body and of the function that sends a body.
   */
  private static void intercept(String text, String handler) {
    browser()
        .run(
            """
            const real = window.realFetch ??= window.fetch;
            window.fetch = (url, request) => String(request?.body).includes(arguments[0])
              ? (%s)(request.body, body => real(url, {...request, body})) : real(url, request);
            """
                .formatted(handler),
            text);
  }

  private static void stopIntercepting() {
    browser().run("window.fetch = realFetch");
  }

  /** Has the server refuse each new version of a draft, by naming a folder that does not exist. */
  private static void refuseSaves() {
    intercept(
        "\"create\":{\"draft\"",
        "(body, send) => send(body.replace(/\"mailboxIds\":.*?}/, '\"mailboxIds\":{\"none\":true}'))");
  }

  private static void holdUploads() {
    browser()
        .run(
            """
            const send = XMLHttpRequest.prototype.send;
            XMLHttpRequest.prototype.send = function (body) {
              window.release = () => send.call(this, body);
              window.fail = () => this.onerror();
            };
            """);
  }

  private static void attach(Path folder, String name) throws Exception {
    browser().choose("input[type=file]", Files.writeString(folder.resolve(name), "text"));
  }

  private static String storedDrafts() {
    return (String) browser().run("return JSON.stringify(localStorage)");
  }

  @Test
  void draftsThatAreClosedOrReplacedOfflineAreSavedWhenTheNetworkIsBack() {
    logIn("offline");
    PAGES.write("half an addr", "First", "One");
    browser()
        .whileOffline(
            () -> {
              browser().click(".folders .write");
              browser().write("input[name=subject]", "Second");
              browser().click(CLOSE);
              browser().see(".alone", "Your draft is kept in this browser.");
              browser().see(".unsaved li", "Second");
              assertThat(storedDrafts()).contains("First", "Second");
              screenshots("drafts-offline");
              browser().click(".unsaved button");
              browser().see(".editor-missing", "One");
              screenshots("drafts-offline-editor");
            });
    browser().inFrame(".editor", () -> browser().see("body", "One"));
    browser().click(CLOSE);
    awaitMessages("draft|First|One", "draft|Second|");
    browser().waitUntil("empty storage", () -> !storedDrafts().contains("staffetta-letter"));
    browser().seeNo(".unsaved", "");
  }

  @Test
  void aRefusedSaveKeepsBothVersionsThroughALogoutAttemptAndAReload() {
    logIn("refused");
    PAGES.write("", "Before", "Text");
    browser().click(CLOSE);
    browser().click(".folders a", "Drafts");
    browser().click(".row a", "Before");
    refuseSaves();
    browser().write("input[name=subject]", "After");
    browser().click(CLOSE);
    browser().see(".unsaved li", "could not be saved on the server");
    awaitMessages("draft|Before|Text");

    browser().click(".user");
    browser().click(".settings button", "Log out");
    browser().see("dialog", "Logging out discards it.");
    browser().click("dialog button", "Cancel");
    browser().reload();
    browser().see(".settings");
    awaitMessages("draft|After|Text");
  }

  @Test
  void aBrowserThatCannotStoreTheDraftDoesNotClaimTo() {
    logIn("full");
    browser().run("Storage.prototype.setItem = () => { throw new Error('quota'); }");
    refuseSaves();
    PAGES.write("", "Fragile", "Text");
    browser().click(CLOSE);
    browser().see(".unsaved li", "Do not close or reload this tab.");
    assertThat(browser().run("return dispatchEvent(new Event('beforeunload', {cancelable: true}))"))
        .isEqualTo(false);
    stopIntercepting();
    browser().click(".unsaved button");
    browser().click(CLOSE);
    awaitMessages("draft|Fragile|Text");
  }

  @Test
  void anUploadOutlivesTheFormAndStaysWithItsOwnDraft(@TempDir Path files) throws Exception {
    logIn("closing");
    PAGES.write("", "With a file", "Here");
    holdUploads();
    attach(files, "slow.txt");
    browser().click(CLOSE);
    browser().see(".unsaved li", "still uploading");
    browser().click(".folders .write");
    browser().write("input[name=subject]", "Without");
    browser().run("release()");
    browser().seeNo(".unsaved", "");
    browser().click(CLOSE);
    awaitMessages("draft|With a file|Here|slow.txt", "draft|Without|");
  }

  @Test
  void aFailedUploadBlocksSendUntilItIsRepeatedOrRemoved(@TempDir Path files) throws Exception {
    logIn("failing");
    PAGES.write("you@posta.example", "Files", "Here");
    holdUploads();
    attach(files, "cut.txt");
    browser().see(".attached progress");
    browser().reload();
    browser().see(".attached .failed", "Attach it again.");
    holdUploads();
    attach(files, "retried.txt");
    browser().run("fail()");
    browser().see(".attached .failed", "retried.txt could not be attached");
    browser().click(SEND);
    browser().see(".compose > [role=alert]", "cut.txt is not attached.");
    screenshots("drafts-failed-upload");
    browser().click("[aria-label='Remove cut.txt']");
    browser().click(".attached button", "Try again");
    browser().run("release()");
    browser().see(".attached .pill .soft");
    browser().click(SEND);
    awaitMessages("sent|Files|Here|retried.txt");
  }

  @Test
  void aSavedAttachmentNoLongerDependsOnItsUpload(@TempDir Path files) throws Exception {
    logIn("expiring");
    PAGES.write("you@posta.example", "Slow", "Here");
    intercept(
        "old.txt",
        "(body, send) => (window.upload ??= /\"blobId\":\"(.*?)\"/.exec(body)[1], send(body))");
    attach(files, "old.txt");
    browser().see(".attached .pill .soft");
    browser().see(".compose [role=status]", "Saved");
    intercept("old.txt", "(body, send) => send(body.replace(upload, 'expired'))");
    browser().click(SEND);
    awaitMessages("sent|Slow|Here|old.txt");
  }

  @Test
  void aSecondTabNeitherTakesTheOpenDraftNorKeepsItFromBeingSent() {
    logIn("tabbing");
    PAGES.write("you@posta.example", "Mine", "Text");
    browser().see(".compose [role=status]", "Saved");
    browser()
        .inSecondTab(
            () -> {
              browser().click(".folders a", "Drafts");
              browser().see(".row", "Mine");
              assertThat(browser().all(".compose")).isEmpty();
              browser().click(".row a", "Mine");
              browser().write("input[name=subject]", "Theirs");
              browser().click(CLOSE);
              awaitMessages("draft|Theirs|Text");
            });
    assertThat(storedDrafts()).contains("Mine");
    browser().click(SEND);
    awaitMessages("draft|Theirs|Text", "sent|Mine|Text");
  }

  @Test
  void aSaveThatIsRepeatedKeepsTheVersionOfASecondTab() {
    logIn("repeating");
    PAGES.write("", "Mine", "Text");
    browser().see(".compose [role=status]", "Saved");
    browser()
        .inSecondTab(
            () -> {
              browser().click(".folders a", "Drafts");
              browser().click(".row a", "Mine");
              browser().write("input[name=subject]", "Theirs");
              browser().click(CLOSE);
              awaitMessages("draft|Theirs|Text");
            });
    refuseSaves();
    browser().write("input[name=subject]", "Mine again");
    browser().click(CLOSE);
    browser().see(".unsaved li", "could not be saved on the server");
    stopIntercepting();
    browser().click(".unsaved button");
    browser().click(CLOSE);
    browser().seeNo(".unsaved", "");
    awaitMessages("draft|Mine again|Text", "draft|Theirs|Text");
  }

  @Test
  void undoStopsTheMessageThatWasSentLast() {
    logIn("twice");
    PAGES.write("you@posta.example", "First", "One");
    browser().click(SEND);
    browser().see(".notice", "Sent");
    PAGES.write("you@posta.example", "Second", "Two");
    intercept(
        "\"emailId\":",
        "(body, send) => new Promise(resolve => { window.release = () => resolve(send(body)); })");
    browser().click(SEND);
    browser()
        .waitUntil("the submission", () -> browser().run("return !!window.release").equals(true));
    browser().click(".notice button", "Undo");
    browser().run("release()");
    browser().see(".compose header", "Second");
    awaitMessages("draft|Second|Two", "sent|First|One");
  }

  @Test
  void aMessageWhoseConfirmationWasLostIsFoundToBeSentAndIsNotSentAgain() {
    logIn("unconfirmed");
    PAGES.write("you@posta.example", "Once", "Text");
    intercept(
        "\"emailId\":", "(body, send) => send(body).then(() => Promise.reject(new TypeError()))");
    browser().click(SEND);
    browser().see(".notice", "Sent");
    assertThat(browser().all(".compose")).isEmpty();
    awaitMessages("sent|Once|Text");
    assertThat(PAGES.jmap("EmailSubmission/query", "{}", "ids.length")).isEqualTo(1L);
  }

  @Test
  void aDraftOfThePreviousReleaseIsReopenedAndTextBelowASignatureIsNotTakenForEmpty() {
    logIn("released");
    browser()
        .run(
            """
            localStorage.setItem('staffetta-letter', JSON.stringify({id: 'a@b', to: '', cc: '', bcc: '',
              subject: '', files: [], text: '-- \\nBelow', html: '<div>-- <br>Below</div>'}));
            """);
    browser().reload();
    browser().click(CLOSE);
    browser().click(".folders a", "Drafts");
    browser().click(".row a");
    browser().inFrame(".editor", () -> browser().see("body", "Below"));
  }

  private static void screenshots(String name) {
    try {
      browser().screenshots(name);
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
