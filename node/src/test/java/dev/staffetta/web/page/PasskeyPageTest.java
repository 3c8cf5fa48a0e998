package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import dev.staffetta.web.BrowserSession;
import dev.staffetta.web.PasskeyUser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Passkeys, required enrolment and sessions in webmail and the console, with Chromium's virtual
 * authenticator.
 */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class PasskeyPageTest {
  @RegisterExtension
  static final ConsoleFixture PAGES = new ConsoleFixture(new TenantNodeFixture());

  private final Browser browser = PAGES.browser();
  private Runnable unplug = () -> {};

  /**
   * A virtual authenticator picks an autofill suggestion by itself, so the tests choose when there
   * is one.
   */
  @BeforeAll
  static void switchAutofill() {
    PAGES
        .browser()
        .runInEachPage(
            "if (!sessionStorage.autofill) PublicKeyCredential.isConditionalMediationAvailable = async () => false");
  }

  @AfterEach
  void unplugAuthenticator() {
    unplug.run();
  }

  private void arrive(String path, int width) {
    browser.resize(width, 800);
    browser.open(PAGES.node().https().origin() + "/alive");
    browser.forget();
    browser.open(PAGES.node().https().origin() + path);
  }

  private void arriveWithAutofill(String path) {
    arrive(path, 1320);
    browser.see("button.passkey");
    browser.run("sessionStorage.autofill = 'on'");
    browser.reload();
  }

  private void enterPassword(String address) {
    browser.write("input[name=address]", address);
    browser.write("input[name=password]", TestNode.PASSWORD);
    browser.click("button.first");
  }

  private void openSettings() {
    browser.see(".list h1", "Inbox");
    browser.run("location.hash = '#/settings'");
    browser.see(".sessions .pill", "This browser");
  }

  private void inspectCard(String name, String selector) throws IOException {
    browser.run("document.querySelector(arguments[0]).scrollIntoView()", selector);
    PAGES.inspect(name);
  }

  private List<String> takeRecoveryCodes() {
    browser.see("dialog h2", "Recovery codes");
    List<String> codes = browser.see("dialog .to-copy code").getText().lines().toList();
    PAGES.confirm();
    return codes;
  }

  @Test
  void aUserAddsAPasskeyLogsInWithItAndRemovesIt() throws Exception {
    PAGES.node().tenant("keys.example", "ann");
    unplug = browser.addAuthenticator(true);
    arrive("/", 1320);
    enterPassword("ann@keys.example");
    openSettings();
    browser.click(".passkeys button", "Add a passkey");
    PAGES.fill("name", "<b>Laptop</b>");
    PAGES.fill("password", "not it");
    browser.click("dialog .first");
    browser.see("dialog [role=alert]", "Incorrect password");
    PAGES.inspect("passkey-add");
    PAGES.fill("password", TestNode.PASSWORD);
    browser.click("dialog .first");
    assertThat(takeRecoveryCodes()).hasSize(10);
    browser.see(".passkey", "<b>Laptop</b>");
    browser.click(".passkeys button", "Add a passkey");
    browser.click("dialog .first");
    browser.see("dialog [role=alert]", "already has a passkey");

    arrive("/", 390);
    browser.see("button.passkey");
    PAGES.inspect("passkey-login");
    browser.resize(390, 800);
    browser.click("button.passkey", "Log in with a passkey");
    browser.see(".list h1", "Inbox");

    arriveWithAutofill("/");
    openSettings();
    inspectCard("passkey-settings", ".two-factor");
    browser.resize(390, 800);
    browser.click(".passkey button", "Rename");
    PAGES.fill("name", "Phone");
    PAGES.confirm();
    browser.click(".recovery-codes button");
    browser.click("dialog .first");
    browser.see("dialog .to-copy");
    assertThat(takeRecoveryCodes()).hasSize(10);
    browser.see(".passkey", "Phone");
    browser.click(".settings .card button", "Change");
    PAGES.fill("next", "another-horse-battery");
    PAGES.confirm();
    browser.see(".notice", "Password changed.");
    browser.reload();
    browser.click(".passkey button", "Remove");
    PAGES.confirm();
    browser.see(".two-factor button", "Turn on");
    arrive("/", 1320);
    browser.click("button.passkey");
    browser.see("[role=alert]", "This passkey was not accepted");
  }

  @Test
  void aRequiredFactorIsSetUpAtLoginInWebmailAndTheConsole() throws Exception {
    ApiClient tenant = PAGES.logInToNewDomain("must.example", "boss", "bob", "cleo");
    tenant.ok("PATCH /v1/domains/must.example/settings", "{'settings':{'two-factor':'required'}}");

    unplug = browser.addAuthenticator(false);
    arrive("/", 390);
    enterPassword("bob@must.example");
    browser.see("dialog h2", "Set up two-factor authentication");
    PAGES.inspect("enrolment");
    browser.resize(390, 800);
    browser.click("dialog .first");
    List<String> codes = takeRecoveryCodes();
    browser.see(".list h1", "Inbox");
    arrive("/", 1320);
    enterPassword("bob@must.example");
    browser.see("button.passkey", "Use a passkey");
    PAGES.inspect("second-step");
    browser.click("button.passkey");
    openSettings();
    browser.see(".passkey", "Only with your password");
    browser.click(".passkey button", "Remove");
    PAGES.fill("password", TestNode.PASSWORD);
    browser.click("dialog .first");
    browser.see("dialog [role=alert]", "Add another before you remove this one");
    arrive("/", 390);
    enterPassword("bob@must.example");
    browser.click("button.link", "Use a recovery code");
    browser.write("input[name=code]", codes.get(0));
    browser.click("button.first");
    browser.see(".list h1", "Inbox");

    arrive("/", 1320);
    enterPassword("cleo@must.example");
    PAGES.select("method", "totp");
    browser.click("dialog .first");
    PAGES.fill("code", BrowserSession.totpCode(browser.see("dialog p code").getText()));
    browser.click("dialog .first");
    takeRecoveryCodes();
    browser.see(".list h1", "Inbox");

    unplug.run();
    unplug = browser.addAuthenticator(true);
    arrive("/admin", 1320);
    enterPassword("boss@must.example");
    browser.click("dialog .first");
    takeRecoveryCodes();
    browser.see("main[aria-busy=false]");
    arrive("/admin", 390);
    enterPassword("boss@must.example");
    browser.see("button.passkey", "Use a passkey");
    PAGES.inspect("console-second-step");
    browser.click("button.passkey");
    browser.see("main[aria-busy=false]");
    arrive("/admin", 390);
    browser.click("button.passkey", "Log in with a passkey");
    browser.see("main[aria-busy=false]");
    arriveWithAutofill("/admin");
    browser.see("main[aria-busy=false]");
  }

  @Test
  void usersAndAdministratorsSeeAndEndSessions() throws Exception {
    PAGES.node().tenant("where.example", "dan");
    PasskeyUser dan =
        PasskeyUser.of(
            PAGES
                .node()
                .https()
                .with("User-Agent", "Mozilla/5.0 (Android 15; Mobile) Firefox/140.0"),
            "dan@where.example");
    List<ApiClient> others =
        Stream.generate(() -> dan.session(dan.tryPassword(""))).limit(2).toList();
    try (ImapClient imap =
        new ImapClient(PAGES.node().node().port(ListenerService.IMAP), Duration.ofMinutes(1))) {
      imap.login(dan.address(), TestNode.PASSWORD);
    }
    arrive("/", 1320);
    enterPassword(dan.address());
    openSettings();
    browser.see(".session", "IMAP");
    inspectCard("sessions", ".sessions");
    browser.click(".session button", "End session");
    PAGES.confirm();
    assertThat(others.stream().filter(PasskeyUser::isLoggedIn)).hasSize(1);
    browser.resize(390, 800);
    browser.click(".sessions button", "Log out all others");
    PAGES.confirm();
    browser.seeNo(".session", "Firefox");
    assertThat(others).noneMatch(PasskeyUser::isLoggedIn);
    PAGES.node().root().ok("DELETE /v1/accounts/" + dan.address() + "/sessions");
    browser.see(".door [role=alert]", "Log in again");

    ApiClient session = dan.enrol();
    PAGES.logInAsOperator();
    PAGES.go("accounts/" + dan.address() + "/security");
    browser.see(".browser-sessions td", "Firefox, Android");
    browser.see(".mail-clients td", "IMAP");
    PAGES.inspect("console-security");
    browser.click(".browser-sessions button", "End session");
    PAGES.confirm();
    assertThat(PasskeyUser.isLoggedIn(session)).isFalse();
    browser.resize(390, 800);
    browser.click(".passkeys button", "Remove");
    PAGES.confirm();
    browser.see(".card p", "None. Users add them");
  }
}
